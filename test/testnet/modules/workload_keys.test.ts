/** `--workload NAME:key=value` against the modules' own options. Command lines are only parsed. */

import t from "tap";
import { embeddedPlanOf } from "../../../testnet/embedded.ts";
import { listWorkloads } from "../../../testnet/help/workloads.ts";
import { loadTestnetModules } from "../../../testnet/modules/module_testnet.ts";
import { readWorkloads, workloadsOf } from "../../../testnet/modules/workload_keys.ts";
import { parseOptions, type TestnetOptions } from "../../../testnet/options/options.ts";
import { MODULES } from "../../support/modules.ts";

const modules = await loadTestnetModules(MODULES);
const optionsOf = (line: string) => (parseOptions(line.split(" "), "node", modules) as { readonly options: TestnetOptions }).options;

t.test("TN41: a workload gives exactly the plans that the modules' own options give", async (t) => {
  for (const [workload, own] of [
    ["markets", { markets: 2 }],
    ["markets:takers=3,dust,auction-ms=500,bug=true", { markets: 2, takers: 3, dust: true, auctionMs: 500, flaw: true }],
    ["markets:count=1 markets:makers=2,dust=false", { markets: 1, makers: 2 }],
    ["markets:count=0", { markets: 0 }],
    ["oracles:lying=1", { feeds: 1, lying: 1 }],
    ["oracles:lying=1 margin", { perps: 2, lying: 1 }],
    ["guards:wash=1", { wash: 1 }],
    ["hidden:private-margin=6,price-drop=10", { privateMargin: 6, priceDrop: 10 }],
    ["settlement:dividends=3", { dividends: 3 }],
    ["shards:workers=0,1,1,hot-market", { shards: 2, shardWorkers: "0,1,1", hotMarket: true }],
    ["statements:breaks=6", { reconcile: true, breaks: 6 }],
    ["fees flood", { feeTarget: 200, flood: true }],
    ["all markets:takers=9 rollups:rate=0 hidden", { workload: "all", takers: 9, rollup: 0 }],
  ] as const)
    t.strictSame(
      embeddedPlanOf({ workload: workload.split(" ") }, modules).modulePlans,
      embeddedPlanOf(own, modules).modulePlans,
      workload,
    );
});

t.test("TN41: a name alone starts its workload, and the listed defaults are those that apply", async (t) => {
  // These need optional packages.
  for (const { name, keys } of workloadsOf(modules).filter((each) => !["validity", "blobs", "custody"].includes(each.name))) {
    const line = `--clusters 2 --workload ${name}`;
    const { modulePlans } = optionsOf(line);
    t.ok(
      modulePlans.some((plan) => plan.name === name),
      name,
    );
    // The step of a load series is refused without the series.
    for (const { key, default: value = "" } of keys.filter((each) => /^[1-9]\d*$/.test(each.default ?? "") && each.key !== "load-step-ms"))
      t.strictSame(optionsOf(`${line}:${key}=${value}`).modulePlans, modulePlans, `${name}:${key}`);
  }
});

t.test("TN41: lists and file names keep their commas, colons and equals signs", async (t) => {
  const { values } = readWorkloads(modules, { workload: ["oracles:prices=a:b=c,d.csv,prices-columns=BTC,feeds, lying = 1,"] });
  t.match(values, { prices: "a:b=c,d.csv", "prices-columns": "BTC,feeds", lying: "1" });
});

t.test("TN41: mistakes are named with workloads and keys, and get a suggestion", async (t) => {
  for (const [line, message] of [
    ["--workload market", /^there is no workload "market" \(did you mean "markets"\?\)/],
    ["--workload perps", /did you mean "margin"/],
    ["--workload markets:taker=2", /^the workload markets has no key "taker" \(did you mean .*"takers".*; it has count, makers/],
    ["--workload markets:flaw", /did you mean "bug"/],
    ["--workload markets:constructor=1", /has no key "constructor"/],
    ["--workload flood:rate=1", /it has none$/],
    ["--workload all:takers=2", /^--workload all takes no keys/],
    ["--workload markets:count", /^markets:count needs a value: markets:count=N$/],
    ["--workload markets:dust=2", /^markets:dust takes no value/],
    ["--workload markets:count=17", /^markets:count must be a whole number from 0 to 16/],
    ["--workload markets:count=1 --workload markets:count=2", /^markets:count is given twice/],
    ["--workload options --workload margin:perps=0", /^options:count goes without --workload margin:perps=0/],
    ["--workload flood --application null", /^--workload flood needs --application ledger/],
  ] as const)
    t.throws(() => optionsOf(line), { code: "usage", message }, line);
});

t.test("TN41: startTestnet takes one workload or several", async (t) => {
  const { modulePlans } = optionsOf("--workload markets:count=1 --workload flood");
  t.strictSame(embeddedPlanOf({ workload: ["markets:count=1", "flood"] }, modules).modulePlans, modulePlans);
  t.strictSame(embeddedPlanOf({ workload: "flood" }, modules).modulePlans, modulePlans.slice(0, 1));
});

t.test("TN41: testnet workloads lists each module with traffic, with a sentence and distinct keys", async (t) => {
  const { workloads } = JSON.parse(listWorkloads(["--json"], modules)) as {
    readonly workloads: readonly { name: string; about: string; keys: readonly { key: string }[] }[];
  };
  t.strictSame(
    workloads.map(({ name }) => name),
    [...modules.filter(({ plan }) => plan !== undefined).map(({ name }) => name), "flood", "all"],
  );
  for (const { name, about, keys } of workloads) {
    t.match(about, /^[A-Z][^.]*\.$/, name);
    t.equal(new Set(keys.map(({ key }) => key)).size, keys.length, name);
  }
  t.match(workloads.find(({ name }) => name === "markets")?.keys[0], { key: "count", value: "N", default: "2" });
});
