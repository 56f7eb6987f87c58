/** Benchmarks of single parts. Each lives in a file of its own, so that it can be run alone, and returns an object of
 *  figures whose names end in their unit (`…Us`, `…Ms`, `…PerSecond`); objects inside of it are figures of the same part. */

import { globSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { PROJECT_ROOT } from "../../command/paths.ts";
import type { CalibrationName } from "./calibration.ts";
import type { Figure } from "./report.ts";

export interface ComponentBench {
  readonly name: string;
  readonly about: string;
  /** The calibration figure that its times are compared with. */
  readonly relativeTo: CalibrationName;
  /** Loads the part only when it is wanted. */
  readonly run: () => Promise<unknown>;
}

const LEDGER_ACCOUNTS = 100_000;
const MARKET_ORDERS = 1_000_000;
const SNAPSHOT_ACCOUNTS = 1_000_000;

const OWN_BENCHES: readonly ComponentBench[] = [
  {
    name: "storage",
    about: "durable saves beside a bare append and fdatasync of the same size; reads",
    relativeTo: "fdatasyncUs",
    run: async () => (await import("./storage_bench.ts")).benchStorage(),
  },
  {
    name: "snapshots",
    about: `a state of ${SNAPSHOT_ACCOUNTS} accounts: written, served, checked, kept and restored on one core`,
    relativeTo: "hash64Us",
    run: async () => (await import("./snapshots_bench.ts")).benchSnapshots({ accounts: SNAPSHOT_ACCOUNTS }),
  },
  {
    name: "joining",
    about: `a million heights and ${SNAPSHOT_ACCOUNTS} accounts: start, a newcomer until it is in step, finality beside snapshots`,
    relativeTo: "hash64Us",
    run: async () => {
      const { benchStateSync, JOINING_PARTS } = await import("./joining_bench.ts");
      return benchStateSync({ size: { heights: 1_000_000, accounts: SNAPSHOT_ACCOUNTS }, parts: JOINING_PARTS, seconds: 120 });
    },
  },
  {
    name: "history",
    about: "opening a store of ten thousand and of a million heights; its disk use while an hour of full load is pruned",
    relativeTo: "hash64Us",
    run: async () => (await import("./history_bench.ts")).benchHistory({ heights: 1_000_000, loadSeconds: 3_600 }),
  },
  {
    name: "network",
    about: "four processes on loopback: direct links, broadcast, gossip",
    relativeTo: "roundTripUs",
    run: async () => (await import("./network_bench.ts")).benchNetwork(),
  },
  {
    name: "simulator",
    about: "simulated time, drawn seeds and Twins scenarios per second, all checked, on one core",
    relativeTo: "hash64Us",
    run: async () => (await import("./simulator_bench.ts")).benchSimulator(),
  },
  {
    name: "seeds",
    about: "a thousand seeds of one scenario, on one core and on all",
    relativeTo: "hash64Us",
    run: async () => (await import("./seeds_bench.ts")).benchSeeds(),
  },
  {
    name: "ledger",
    about: `execution and state tree with ${LEDGER_ACCOUNTS} accounts, without signatures`,
    relativeTo: "hash64Us",
    run: async () => (await import("./ledger_bench.ts")).benchLedger({ accounts: LEDGER_ACCOUNTS }),
  },
  {
    name: "sql",
    about: "an upsert through the ledger beside one of node:sqlite; blocks that use all their work on slow statements",
    relativeTo: "hash64Us",
    async run() {
      const { benchSlowest, benchUpsert } = await import("./sql_bench.ts");
      return { upsert: await benchUpsert(), block: await benchSlowest() };
    },
  },
  {
    name: "markets",
    about: `order books with a thousand and with ${MARKET_ORDERS} resting orders, events and state tree included, without signatures`,
    relativeTo: "hash64Us",
    run: async () => (await import("../../exchange/scripts/bench/markets_bench.ts")).benchMarkets({ orders: MARKET_ORDERS }),
  },
  {
    name: "auctions",
    about: "version 2 of the markets beside version 1, and an auction of 16,384 orders",
    relativeTo: "hash64Us",
    run: async () => (await import("../../exchange/scripts/bench/markets_2_bench.ts")).benchMarkets2(),
  },
  {
    name: "shards",
    about: "two busy markets on two threads beside one, and the move of a market with 10,000 orders",
    relativeTo: "hash64Us",
    run: async () => (await import("../../exchange/scripts/bench/shards_bench.ts")).benchShards(),
  },
  {
    name: "sealing",
    about: "threshold sealing: seal, check, share, combine, open, prove, deal",
    relativeTo: "ed25519VerifyUs",
    run: async () => (await import("./sealing_bench.ts")).benchSealing(),
  },
  {
    name: "sizes",
    about: "16 to 128 validators: one validator's messages for a block, and its processor time in key generation",
    relativeTo: "ed25519VerifyUs",
    run: async () => {
      const { benchSizes, SIZES } = await import("./sizes_bench.ts");
      return benchSizes(SIZES);
    },
  },
  {
    name: "bids",
    about: "a builder's bid: checked by a proposer, beside its signature and its proof alone; made by a builder",
    relativeTo: "ed25519VerifyUs",
    run: async () => (await import("./bid_bench.ts")).benchBids(),
  },
  {
    name: "rpc",
    about: "reads per second of one core; finality with and without a thousand followers",
    relativeTo: "finalityPathUs",
    run: async () => (await import("./rpc_bench.ts")).benchRpc(),
  },
  {
    name: "hyperliquid",
    about: "what the gateway for Hyperliquid's API adds to an order, and whether it keeps up with 200 a second",
    relativeTo: "finalityPathUs",
    run: async () => (await import("../../exchange/scripts/bench/hyperliquid_bench.ts")).benchHyperliquid({ pairs: 2_000, seconds: 10 }),
  },
  {
    name: "indexer",
    about: "the back office on SQLite and PostgreSQL: catching up, its lag at 2,000 orders a second, and its memory",
    relativeTo: "hash64Us",
    run: async () => (await import("../../exchange/scripts/bench/indexer_bench.ts")).benchIndexer({ orders: 100_000 }),
  },
  {
    name: "browser",
    about: "a commit certificate of four validators, verified in Chromium; what a page loads",
    relativeTo: "blsVerifyUs",
    run: async () => (await import("./browser_bench.ts")).benchBrowser(),
  },
  {
    name: "dashboard",
    about: "size of the page, its first answer, its frames and its processor time; finality with eight open pages over that with none",
    relativeTo: "finalityPathUs",
    run: async () => (await import("./dashboard_bench.ts")).benchDashboard(),
  },
];

/** A module lists its benchmarks in `bench/index.ts`. They are found by path, because they use test fixtures, which the package lacks. */
export async function listComponentBenches(): Promise<readonly ComponentBench[]> {
  const paths = globSync("{,exchange/}modules/*/bench/index.ts", { cwd: PROJECT_ROOT }).sort();
  const lists: readonly { readonly benches: readonly ComponentBench[] }[] = await Promise.all(
    paths.map((path) => import(pathToFileURL(join(PROJECT_ROOT, path)).href)),
  );
  return [...OWN_BENCHES, ...lists.flatMap(({ benches }) => benches)];
}

const UNITS: readonly (readonly [suffix: RegExp, unit: string])[] = [
  [/PerSecond$/, "per s"],
  [/Us(?=[A-Z0-9]|$)/, "us"],
  [/Ms(?=[A-Z0-9]|$)/, "ms"],
];

/** Numbers of a component's report as figures; text in it only names variants and is left out. */
export function figuresOf(report: unknown, relativeTo: CalibrationName): Figure[] {
  return collect(report, { label: "", unit: "", relativeTo });
}

function collect(value: unknown, place: { readonly label: string; readonly unit: string; readonly relativeTo: CalibrationName }): Figure[] {
  const { label, unit, relativeTo } = place;
  if (typeof value === "number") {
    const isTime = unit === "us" || unit === "ms";
    return [{ name: label, value, unit, relativeTo: isTime ? relativeTo : undefined, target: undefined }];
  }
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) => {
    const own = UNITS.find(([suffix]) => suffix.test(name))?.[1];
    return collect(inner, { label: label === "" ? name : `${label} ${name}`, unit: own ?? unit, relativeTo });
  });
}
