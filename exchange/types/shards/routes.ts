/** The RPC route that reports where markets trade, and a node's forecast of their gas (SH21). */

import { HISTORY_STEPS } from "../../../types/fees/forecast.ts";
import { LISTED_MARKETS_MAX } from "../../../types/markets/parameters.ts";
import { SHARDS_MAX } from "../../../types/markets/root_limits.ts";
import { defineRoute, type ResponseOf } from "../../../types/rpc/route.ts";
import { t } from "../../../types/schema/index.ts";

const whole = t.integer();
const rates = {
  recent: t.number.describe("paid gas per second in the last 60 steps"),
  forecast: t.number.describe("the same, as expected for the next 60"),
};
const market = t.object({
  market: whole,
  shard: whole,
  isMovable: t.bool.describe("false if another module keeps the market on the hub"),
  orders: whole,
  ...rates,
});

export const shardsRoute = defineRoute({
  method: "GET",
  path: "/v1/shards",
  summary: "The shards, their markets, and this node's forecast of their load",
  parameters: {},
  advice: "for example /v1/shards",
  response: t
    .object({
      height: whole,
      timeMs: whole,
      stepMs: whole.describe("the block time of one step of the forecast"),
      gasTarget: t.nullable(whole).describe("a shard's gas per second above which prices rise; null: they never do"),
      workers: whole.describe("this node's threads for shards; 0: all run on its main thread"),
      shards: t.list(t.object(rates), SHARDS_MAX).describe("by number; shard 0 is the hub"),
      markets: t.list(market, LISTED_MARKETS_MAX).describe("the spot markets"),
      move: t.nullable(t.object({ market: whole, from: whole, to: whole, atMs: whole })).describe("the announced move"),
      nextMs: whole.describe("the earliest block time at which another move may be announced"),
      moves: whole.describe("moves since the module began"),
      moveMsMax: t.nullable(t.number).describe("the longest that this process took to execute a block with a move"),
      history: t
        .list(t.object({ timeMs: whole, gas: t.list(t.number, SHARDS_MAX) }), HISTORY_STEPS)
        .describe("for each of the last steps, the gas per second of each shard"),
    })
    .named("Shards"),
  errors: { notFound: "the module `shards` is not active" },
});

export type ShardsResponse = ResponseOf<typeof shardsRoute>;
