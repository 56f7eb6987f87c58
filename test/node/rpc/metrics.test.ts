/** What Prometheus reads, and that alerts and board ask for nothing else. */

import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { PROJECT_ROOT } from "../../../command/runtimes.ts";
import { createTableSetup, TableState } from "../../../node/ingress/table_state.ts";
import type { UsageCore } from "../../../node/rpc/core.ts";
import { blockTimeAheadMsOf } from "../../../node/rpc/diagnostics/clock_message.ts";
import { createHistogram } from "../../../node/rpc/readers/histogram.ts";
import { Height, ValidatorIndex } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import { appOf, fakeCore } from "./fake_core.ts";

const OPERATE = join(PROJECT_ROOT, "docs", "operate");
const hasPromtool = spawnSync("promtool", ["--version"]).status === 0;

const USAGE: UsageCore = {
  ...fakeCore().usage,
  disk: async () => ({ bytes: new Map([["blocks", 70]]), freeBytes: 20, sizeBytes: 100 }),
  snapshotHeights: () => [Height.of(4), Height.of(8)],
  tableSizes: () => [
    { table: "accounts", count: 3, countMax: 9 },
    { table: "pendings", count: 0, countMax: 9, deposit: 1_000n },
  ],
};

async function scrape(change: Parameters<typeof appOf>[0] = {}): Promise<string> {
  return (await appOf({ signatureTables: new TableState(createTableSetup(1)), ...change }).request("/metrics")).text();
}

t.test("ET5: GET /metrics: the tables of all signature workers, and none where they are turned off", async (t) => {
  const signatureTables = new TableState(createTableSetup(2));
  for (const worker of [0, 1]) signatureTables.setTableCount(worker, 2);
  signatureTables.add("checks", 70);
  signatureTables.add("builds", 5);
  signatureTables.add("differences", 1);
  const samples = (await scrape({ signatureTables })).match(/(?<=^sealstone_signature_).*/gm);
  t.same(samples, ["tables 4", "table_checks_total 70", "table_builds_total 5", "table_differences_total 1"]);
  t.notMatch(await scrape({ signatureTables: undefined }), /signature_table/);
});

t.test("GET /metrics: heights, peers by role, and histograms that add up", async (t) => {
  const finality = createHistogram();
  for (const valueMs of [0.1, 30, 40, 10_000]) finality.record(valueMs);
  const text = await scrape({ finality: finality.snapshot() });
  t.match(text, /^sealstone_final_height 1$/m);
  t.match(text, /^sealstone_peers\{role="validator"\} 0$/m);
  t.match(text, /^sealstone_info\{version="1\.2\.3",.*validator="0"\} 1$/m);
  t.match(text, /^sealstone_finality_seconds_bucket\{le="0\.000125"\} 1$/m);
  t.match(text, /^sealstone_finality_seconds_bucket\{le="0\.064"\} 3$/m);
  t.match(text, /^sealstone_finality_seconds_bucket\{le="\+Inf"\} 4$/m);
  t.match(text, /^sealstone_finality_seconds_sum 10\.07$/m);
});

t.test("GET /metrics: storage and ledger; nothing of a disk that cannot be read, or of a ledger that is not there", async (t) => {
  const lines = (await scrape({ usage: USAGE })).split("\n");
  for (const line of [
    ...['store_bytes{kind="blocks"} 70', "disk_free_bytes 20", "disk_size_bytes 100", "snapshots 2", "snapshot_height 8"],
    ...['ledger_records{table="accounts"} 3', 'ledger_records_max{table="accounts"} 9', 'ledger_operations_total{result="code0"} 0'],
  ])
    t.ok(lines.includes(`sealstone_${line}`), line);
  t.notMatch(await scrape(), /^sealstone_(disk_|store_bytes|ledger_)/m);
});

t.test("LT3: GET /metrics and /v1/status: show each leader's delay, and which is slow", async (t) => {
  const leaders = [
    { validator: 0, isSlow: false },
    { validator: 1, delayMs: 140, isSlow: true },
  ];
  const app = appOf({ replica: { ...fakeCore().replica, leaders } });
  t.same((await (await app.request("/metrics")).text()).match(/^sealstone_leader_.*/gm), [
    'sealstone_leader_delay_seconds{validator="1"} 0.14',
    'sealstone_leader_slow{validator="0"} 0',
    'sealstone_leader_slow{validator="1"} 1',
  ]);
  t.same((await (await app.request("/v1/status")).json()).leaders, leaders);
});

t.test("R14: GET /metrics: how far block time is ahead of the clock, and 0 while it is behind or there is no block", async (t) => {
  t.capture(Date, "now", () => 1_000_000);
  const aheadMs = [1_600_000, 999_000, undefined].map((blockTimeMs) => blockTimeAheadMsOf({ blockTimeMs }));
  t.strictSame(aheadMs, [600_000, 0, 0]);
  t.match(await scrape({ blockTimeAheadMs: 600_000 }), /^sealstone_block_time_ahead_seconds 600$/m);
});

t.test("GET /metrics: the first scrape has the processor time since the process began", async (t) => {
  t.capture(process, "cpuUsage", () => ({ user: 9_000_000, system: 3_000_000 }));
  const samples = (await scrape()).match(/(?<=^process_cpu_).*/gm);
  t.same(samples, ["user_seconds_total 9", "system_seconds_total 3", "seconds_total 12"]);
});

t.test("the manual names every metric", async (t) => {
  const manual = readFileSync(join(PROJECT_ROOT, "docs", "reference", "metrics.md"), "utf8");
  const names = (await scrape({ usage: USAGE })).match(/(?<=^# TYPE )sealstone_\w+/gm) ?? [];
  t.ok(names.length > 40);
  t.same(
    names.filter((name) => !new RegExp(`\`${name}[\`{]`).test(manual)),
    [],
  );
});

t.test("X8: GET /metrics and /v1/status: name a validator with other markets", async (t) => {
  const markets = { fromHeight: 9, parametersHash: "ab".repeat(32) };
  const connected = { peer: "other" as PeerKey, validator: ValidatorIndex.of(2), builder: undefined, isLinked: true, addresses: [] };
  const peers = [{ ...connected, score: 0, roundTripMs: 1, clockAheadMs: 0, queuedBytes: 0, status: undefined, markets }];
  t.match(await scrape({ peers }), /^sealstone_other_markets\{validator="2"\} 1$/m);
  t.notMatch(await scrape({ peers, services: { markets: { configuredPlan: markets } } }), /^sealstone_other_markets/m);
  t.match(await (await appOf({ peers }).request("/v1/status")).json(), { markets: null, otherMarkets: [{ validator: 2, markets }] });
});

t.test("alerts and board: query only metrics that a node exports", async (t) => {
  // The metrics of feeds, margin and lending have no samples on a chain without them, but they are declared.
  const reported = new Set((await scrape({ usage: USAGE })).match(/^[a-z_\d]+|(?<=^# TYPE )sealstone_(feed|margin|lending)_\w+/gm));
  // On chains with sealed transactions.
  reported.add("sealstone_unopened_blocks");
  // On a validator with peers.
  for (const name of ["voting", "validator_voting", "median_clock_offset_seconds"]) reported.add(`sealstone_${name}`);
  // With a remote signer.
  reported.add("sealstone_signer_connected");
  // On a closed node, and with shared checks.
  for (const name of ["own_nodes", "own_nodes_connected", "shared_forgery_found"]) reported.add(`sealstone_${name}`);
  for (const file of ["alerts.yaml", "board.json"]) {
    const asked = new Set(readFileSync(join(OPERATE, file), "utf8").match(/\b(sealstone|process|nodejs)_[a-z_\d]+/g));
    t.ok(asked.size > 3);
    t.same(
      [...asked].filter((name) => !reported.has(name)),
      [],
      file,
    );
  }
});

t.test("alerts and board: each rule is tested, cited headings exist, and rates follow the scrape interval", async (t) => {
  const alerts = readFileSync(join(OPERATE, "alerts.yaml"), "utf8");
  const tested = readFileSync(join(import.meta.dirname, "alerts_test.yaml"), "utf8").match(/(?<=alertname=")\w+/g);
  t.same([...new Set(tested)].sort(), alerts.match(/(?<=- alert: )\w+/g)?.sort());
  const cited = [...alerts.matchAll(/"([^"\n]+)" in (\S+\.md)/g)];
  t.ok(cited.length > 0);
  for (const [, heading = "", page = ""] of cited) t.match(readFileSync(join(PROJECT_ROOT, page), "utf8"), `## ${heading}\n`, heading);
  const ranges = readFileSync(join(OPERATE, "board.json"), "utf8").match(/(?<=\w\[)[^\]]+/g);
  t.same([...new Set(ranges)], ["$__rate_interval"]);
});

t.test("promtool: finds nothing wrong", { skip: hasPromtool ? false : "promtool is not installed" }, async (t) => {
  const text = (await scrape({ usage: USAGE })).replace(/^(# (HELP|TYPE) )?(nodejs|process)_.*\n/gm, "");
  t.equal(execFileSync("promtool", ["check", "metrics"], { input: text, encoding: "utf8" }), "");
  t.match(execFileSync("promtool", ["check", "rules", join(OPERATE, "alerts.yaml")], { encoding: "utf8" }), /SUCCESS: 33 rules found/);
  const tested = spawnSync("promtool", ["test", "rules", join(import.meta.dirname, "alerts_test.yaml")], { encoding: "utf8" });
  t.equal(tested.status, 0, `the alerts fire when they should ${tested.stderr}`);
});
