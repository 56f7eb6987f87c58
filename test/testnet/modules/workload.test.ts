/** What `--workload all` plans, how its workload starts and ends, and the trend of memory. No process is started. */

import t from "tap";
import { collateralOf } from "../../../exchange/modules/lending/sim/testnet/run.ts";
import { walkingFeeds } from "../../../exchange/modules/oracles/sim/testnet/price_paths.ts";
import { hostPlanOf } from "../../../testnet/control/up_options.ts";
import { lightPauseMs } from "../../../testnet/modules/light_pace.ts";
import {
  loadTestnetModules,
  type ModuleRun,
  type RunningChain,
  startModules,
  type TestnetModule,
} from "../../../testnet/modules/module_testnet.ts";
import { concludeModules } from "../../../testnet/modules/shutdown.ts";
import { createMemoryHistory, describeMemory } from "../../../testnet/monitor/memory_trend.ts";
import { parseOptions, type TestnetOptions } from "../../../testnet/options/options.ts";
import { MODULES } from "../../support/modules.ts";

const modules = await loadTestnetModules(MODULES);
const optionsOf = (line: string) => (parseOptions(line.split(" "), "node", modules) as { readonly options: TestnetOptions }).options;

t.test("TN38: each module with traffic runs in the workload, or has a reason", async (t) => {
  const { workload } = optionsOf("--workload all");
  const withWorkload = modules.filter(({ plan }) => plan !== undefined).map(({ name }) => name);
  t.strictSame([...(workload?.running ?? []), ...Object.keys(workload?.leftOut ?? {})].sort(), withWorkload.sort());
  const withoutPeers = Object.keys(workload?.leftOut ?? {}).filter((name) => name !== "blobs" && name !== "validity");
  t.strictSame(withoutPeers, ["bridges", "shards", "custody"]);
  t.strictSame(hostPlanOf({ workload: ["all"] }, modules).workload, workload);
  t.ok(optionsOf("--workload all --clusters 2").workload?.running.includes("bridges"));
  t.equal(optionsOf("--workload all --validators 1").workload?.leftOut.blobs, "needs 4 validators");
});

t.test("TN38: options on the command line win, and what cannot work is refused", async (t) => {
  t.match(optionsOf("--workload all --workload markets:takers=9").modulePlans[0], { name: "markets", settings: { markets: 2, takers: 9 } });
  t.equal(optionsOf("--workload all --workload markets:count=0").workload?.leftOut.markets, "--workload markets:count=0");
  const withMidpoint = (orders) => optionsOf(`--workload all --workload hidden:midpoint-orders=${orders}`);
  t.equal(withMidpoint(0).workload?.leftOut.hidden, "--workload hidden:midpoint-orders=0");
  t.has(
    withMidpoint(6).modulePlans.find(({ name }) => name === "hidden"),
    { settings: { orders: 6, isMidpoint: true } },
  );
  for (const [line, message] of [
    ["--workload some", /no workload "some"/],
    ["--workload all --application null", /^--workload all needs --application ledger/],
    ["--workload all --no-receipts", /^--no-receipts goes without --workload/],
    ["--workload all --workload shards:count=2", /^shards:count has its own traders/],
  ] as const)
    t.throws(() => optionsOf(line), { code: "usage", message });
});

t.test("TN38: light senders meet on one beat", async (t) => {
  const times = [100, 400, 800].map((everyMs) => 10_700 + lightPauseMs(everyMs, 10_700));
  t.strictSame(times, [12_600, 12_600, 14_600]);
  t.equal(lightPauseMs(0, 12_599), 2_001, "a timer that fires early does not act twice");
});

t.test("TN38: independent traffic starts first, and is stopped if earlier traffic cannot start", async (t) => {
  const log: string[] = [];
  const run = { stop: async () => void log.push("stopped") };
  const trial = [
    { name: "first", start: () => Promise.reject(new Error(`no start after ${log.join()}`)) },
    { name: "second", isIndependent: true, start: async () => log.push("started") && run },
  ] as unknown as TestnetModule[];
  const plans = trial.map(({ name }) => ({ name, settings: null, accounts: 0, extraAssets: 0, offOption: "", isLight: true }));
  await t.rejects(startModules(trial, plans, { files: { accounts: [] } } as unknown as RunningChain).next(), /no start after started/);
  t.strictSame(log, ["started", "stopped"]);
});

t.test("TN38: a module whose conclusion fails leaves the others' reports", async (t) => {
  const runOf = (conclude: ModuleRun["conclude"]) => ({ conclude }) as ModuleRun;
  const runs = { first: runOf(() => Promise.reject(new Error("lost"))), second: runOf(async () => ({ summary: 7, text: "" })) };
  const reports = new Map();
  t.match(await concludeModules(new Map(Object.entries(runs)), reports), { violations: [{ kind: "crash", detail: /lost/ }] });
  t.strictSame([...reports.keys()], ["second"]);
});

t.test("TN39: warm-up and a sawtooth are flat, a leak grows, and a restart begins anew", async (t) => {
  const trendOf = (megabytesAt: (minute: number) => number, restartMinute = -1) => {
    const history = createMemoryHistory();
    for (let ms = 0; ms < 3_600_000; ms += 500) {
      if (ms === restartMinute * 60_000) history.restarted();
      history.add(ms, 1e6 * megabytesAt(ms / 60_000));
    }
    return history.summary();
  };
  t.match(
    trendOf((minute) => 200 + 10 * Math.min(minute, 20) + 80 * (minute % 1)),
    { trend: "flat", series: { length: 12 } },
  );
  t.match(describeMemory(trendOf((minute) => 200 + 2 * minute)), /^205 215 .* 315 MB; GROWING \(120 MB an hour/);
  t.match(describeMemory(trendOf((minute) => 200 + 4 * minute, 52)), /too short to tell \(2[34]\d MB an hour/);
  const afterRestart = (minute: number): number => (minute < 45 ? 200 : 300);
  t.same([trendOf(afterRestart).trend, trendOf(afterRestart, 45).trend, trendOf(afterRestart, 56).trend], ["growing", "flat", null]);
});

t.test("the collateral of the lenders follows its own feed, whichever assets the markets take", async (t) => {
  for (const [line, symbol] of [
    ["--workload all", "SOL/USD"],
    ["--workload lending", "BTC/USD"],
    ["--workload lending --workload markets:count=4", "LINK/USD"],
  ]) {
    const settingsOf = (module: string) => optionsOf(line).modulePlans.find(({ name }) => name === module).settings;
    const feeds = walkingFeeds({ ...settingsOf("oracles"), calmSeconds: 1, random: () => 0 });
    t.match(collateralOf(settingsOf("lending").asset, feeds), { feed: { symbol }, text: new RegExp(`^${symbol}$`) }, line);
  }
});
