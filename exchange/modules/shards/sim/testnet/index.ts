/** The shards' part of a testnet: makers on two markets that move between shards, and the validators' worker threads. */

import { usageFailure } from "../../../../../command/failure.ts";
import { integerOf } from "../../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import { SHARDS_MAX } from "../../../../../types/markets/root_limits.ts";
import type { ShardsSettings } from "./run.ts";

const MAKERS = 8;
/** A minute of the forecast passes in 1.5 s. */
const FORECAST_STEP_MS = 25;
/** Their traders pay fees to the venue, which the check of the makers' money cannot tell apart, or they need the hub (SH1). */
const OTHER_TRADERS = ["markets", "perps", "options", "lenders", "runaway", "wash", "dividends"];

export const testnet: ModuleTestnet<ShardsSettings> = {
  options: {
    shards: { type: "string", key: "count", value: "N", default: "2", about: `shards including the hub, 2 to ${SHARDS_MAX}` },
    "hot-market": { type: "boolean", about: "a market with 10,000 resting orders is busy and calm in turns, and a planner moves it" },
    "shard-workers": {
      type: "string",
      key: "workers",
      value: "N,…",
      default: "0",
      about: "each validator's threads for shards, or a list such as 0,1,2 for the validators in turn",
    },
  },
  about: "Makers quote on two markets, of which one moves between shards.",
  parametersOf: ({ operator }) => ({ count: 2, planner: operator, noticeMs: 1_500, gapMs: 2_000 }),
  plan(values, { application, kept }) {
    const count = integerOf(values.shards as string | undefined, { name: "--shards", min: 0, max: SHARDS_MAX, fallback: 0 });
    const hasHotMarket = values["hot-market"] === true;
    const shardWorkers = (values["shard-workers"] as string | undefined)
      ?.split(",")
      .map((text) => integerOf(text.trim(), { name: "--shard-workers", min: 0, max: SHARDS_MAX - 1, fallback: 0 }));
    if (count === 0 && (hasHotMarket || shardWorkers !== undefined)) throw usageFailure("--hot-market and --shard-workers need --shards");
    if (count === 0) return undefined;
    const other = OTHER_TRADERS.find((name) => Number(values[name] ?? 0) > 0);
    if (count === 1) throw usageFailure("--shards counts the hub too, so it needs at least 2");
    if (application === "null") throw usageFailure("--shards needs --application ledger: the null application has no modules");
    if (values["no-receipts"] === true)
      throw usageFailure("--no-receipts goes without --shards: a chain with modules always certifies results");
    if (other !== undefined) throw usageFailure(`--shards has its own traders, and goes without --${other}`);
    if (kept !== undefined) throw usageFailure("--shards needs a new network, whose books are empty");
    return {
      settings: { count, hasHotMarket },
      accounts: MAKERS,
      extraAssets: 2,
      activates: true,
      parameters: { count },
      offOption: "--shards 0",
      traffic: `${MAKERS} makers on 2 markets and ${count} shards`,
      forecastStepMs: hasHotMarket ? FORECAST_STEP_MS : undefined,
      shardWorkers,
    };
  },
  workload: () => ({ leftOut: "no market may leave the hub of a chain with guards; run --shards 2 alone" }),
  start: async (settings, context) => (await import("./run.ts")).startShards(settings, context),
};
