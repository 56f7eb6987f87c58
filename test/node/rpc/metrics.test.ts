/** What Prometheus reads, and that alerts and board ask for nothing else. */

import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { PROJECT_ROOT } from "../../../command/runtimes.ts";
import { createHistogram } from "../../../node/rpc/histogram.ts";
import { ValidatorIndex } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import { appOf } from "./fake_core.ts";

const OPERATE = join(PROJECT_ROOT, "docs", "operate");
const hasPromtool = spawnSync("promtool", ["--version"]).status === 0;

async function scrape(change: Parameters<typeof appOf>[0] = {}): Promise<string> {
  return (await appOf(change).request("/metrics")).text();
}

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

t.test("X8: GET /metrics and /v1/status: name a validator with other markets", async (t) => {
  const markets = { fromHeight: 9, parametersHash: "ab".repeat(32) };
  const connected = { peer: "other" as PeerKey, validator: ValidatorIndex.of(2), builder: undefined, isLinked: true, addresses: [] };
  const peers = [{ ...connected, score: 0, roundTripMs: 1, clockAheadMs: 0, queuedBytes: 0, status: undefined, markets }];
  t.match(await scrape({ peers }), /^sealstone_other_markets\{validator="2"\} 1$/m);
  t.notMatch(await scrape({ peers, marketsPlan: markets }), /^sealstone_other_markets/m);
  t.match(await (await appOf({ peers }).request("/v1/status")).json(), { markets: null, otherMarkets: [{ validator: 2, markets }] });
});

t.test("alerts and board: ask only for what a node tells", async (t) => {
  const text = await scrape();
  const told = new Set(text.match(/^[a-z_]+/gm));
  // On chains with sealed transactions.
  told.add("sealstone_unopened_blocks");
  for (const file of ["alerts.yaml", "board.json"]) {
    const asked = new Set(readFileSync(join(OPERATE, file), "utf8").match(/\b(sealstone|process|nodejs)_[a-z_]+/g));
    t.ok(asked.size > 3);
    t.same(
      [...asked].filter((name) => !told.has(name)),
      [],
      file,
    );
  }
});

t.test("promtool: finds nothing wrong", { skip: hasPromtool ? false : "promtool is not installed" }, async (t) => {
  const text = (await scrape()).replace(/^(# (HELP|TYPE) )?(nodejs|process)_.*\n/gm, "");
  t.equal(execFileSync("promtool", ["check", "metrics"], { input: text, encoding: "utf8" }), "");
  t.match(execFileSync("promtool", ["check", "rules", join(OPERATE, "alerts.yaml")], { encoding: "utf8" }), /SUCCESS: 6 rules found/);
});
