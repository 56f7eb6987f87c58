/** CL47: the one read before an order. Its request says nothing about the order's market, side, size or price. */

import { orderWorkRoute } from "../../../types/markets/order_work.ts";
import { defineRoute, parameter } from "../../../types/rpc/route.ts";
import { count, height, LIST_MAX } from "../../../types/rpc/values.ts";
import { t } from "../../../types/schema/index.ts";

const ticks = t.optional(count);
const prices = t.object({
  market: count,
  bid: ticks.describe("in ticks; left out: nobody buys"),
  ask: ticks.describe("in ticks; left out: nobody sells"),
  mark: ticks.describe("of a perpetual in auction, whose book may be crossed"),
  shard: t.optional(count).describe("left out: the hub"),
});
const holding = t.object({ asset: count, free: count, reserved: count, volume: count, volumeBefore: count });
const subaccount = t.object({
  holdings: t.list(holding, LIST_MAX).describe("on the hub, in grains"),
  shardHoldings: t.optional(t.list(t.object({ shard: count, asset: count, free: count, reserved: count }), LIST_MAX)),
});
const funds = t.object({ asset: count, available: t.u128.describe("in the smallest unit") });

export const pretradeRoute = defineRoute({
  ...orderWorkRoute,
  summary: "The best prices of all markets, and all that an account can trade with. It names no market, so it reveals no encrypted order",
  parameters: {
    ...orderWorkRoute.parameters,
    market: parameter(t.integer(1, 2 ** 32 - 2).describe("only the prices of this market, for an order that is not encrypted"), {
      isOptional: true,
      error: "a market is a number from 1 on",
    }),
  },
  response: t
    .object({
      height,
      lastMarket: count.describe("the highest number of a market"),
      hasShards: t.bool,
      prices: t.list(prices, LIST_MAX).describe("without the empty markets of the hub"),
      serves: t.optional(t.object({ owner: t.account, number: count })).describe("if the account is an agent: whom it trades for"),
      subaccount: t.optional(subaccount).describe("the account's own, or the one that it serves; left out: it is not open"),
      ...orderWorkRoute.response.shape,
      funds: t.optional(t.list(funds, LIST_MAX)).describe("the account's own balances above 0, in the assets of the markets"),
    })
    .named("Pretrade"),
});
