/** The requests of `/info`, by their type. */

import { z } from "zod";
import { readMarkets } from "../../client/terms.ts";
import { latestFillsRoute } from "../../types/markets/routes.ts";
import { clearinghouseState, spotClearinghouseState, userFunding } from "./account_info.ts";
import { interval, readCandles } from "./candles.ts";
import type { Context } from "./context.ts";
import { userFees } from "./fee_info.ts";
import { FILLS_SHOWN_MAX, fillViewsOf, readFills, tradeViewOf } from "./fills.ts";
import { HISTORY_ROWS_MAX } from "./history.ts";
import { allMids, assetContexts, BOOK_DEPTH, bookOf, fundingHistory, perpMeta, spotMeta } from "./market_info.ts";
import { historicalOrders, openOrders, orderStatus } from "./order_info.ts";
import { shortViewOf } from "./order_views.ts";
import { address, cloid, dex, entryOf, parse, Refused, whole } from "./requests.ts";

const time = whole.max(2 ** 47);
const period = { startTime: time.nullish(), endTime: time.nullish() };
const notAggregated = z.null("aggregated books are not supported").optional();

export const coin = z.string().max(64);
export const user = { user: address, dex };
export const book = { coin, nSigFigs: notAggregated, mantissa: notAggregated };

/** An entry of a table of requests. It checks the fields, and that a `user` is the gateway's account (HG10). */
export function handlerOf<Shape extends z.ZodRawShape, Result>(
  shape: Shape,
  handle: (context: Context, request: z.output<z.ZodObject<Shape>>) => Result,
): (context: Context, json: unknown) => Result {
  const schema = z.object(shape);
  return (context, json) => {
    const request = parse(schema, json, "request");
    if ("user" in request && String(request.user).toLowerCase() !== context.address)
      throw new Refused(`This Sealstone gateway serves only the account ${context.address}.`);
    return handle(context, request);
  };
}

const REQUESTS: Readonly<Record<string, (context: Context, json: unknown) => unknown>> = {
  meta: handlerOf({ dex }, perpMeta),
  spotMeta: handlerOf({}, spotMeta),
  metaAndAssetCtxs: handlerOf({ dex }, async (context) => [await perpMeta(context), await assetContexts(context, context.listing.perps)]),
  spotMetaAndAssetCtxs: handlerOf({}, async (context) => [await spotMeta(context), await assetContexts(context, context.listing.spots)]),
  perpDexs: () => [null],
  allPerpMetas: async (context) => [await perpMeta(context)],
  outcomeMeta: () => ({ outcomes: [], questions: [] }),
  allMids: handlerOf({ dex }, allMids),
  l2Book: handlerOf(book, async ({ client, listing }, request) => {
    const market = listing.ofCoin(request.coin);
    return bookOf(market, await readMarkets(client, (rpc) => rpc.book({ market: market.market, depth: BOOK_DEPTH })));
  }),
  recentTrades: handlerOf({ coin }, async (context, request) => {
    const market = context.listing.ofCoin(request.coin);
    const { fills } = await context.client.read((rpc) => rpc.call(latestFillsRoute, { market: market.market }));
    return fills.map((fill) => tradeViewOf(context, market, fill)).sort((left, right) => right.time - left.time);
  }),
  candleSnapshot: handlerOf({ req: z.object({ coin, interval, ...period }) }, (context, { req }) =>
    readCandles(context, context.listing.ofCoin(req.coin), req),
  ),
  fundingHistory: handlerOf({ coin, ...period }, (context, request) =>
    fundingHistory(context, context.listing.ofCoin(request.coin), request),
  ),
  exchangeStatus: handlerOf({}, async ({ venueOf, subaccounts }) => {
    await venueOf(subaccounts.spot).height();
    return { specialStatuses: null, time: Date.now() };
  }),
  clearinghouseState: handlerOf(user, clearinghouseState),
  spotClearinghouseState: handlerOf(user, spotClearinghouseState),
  openOrders: handlerOf(user, async (context) => (await openOrders(context)).map(({ order }) => shortViewOf(order, context.version))),
  frontendOpenOrders: handlerOf(user, async (context) => (await openOrders(context)).map(({ order }) => order)),
  historicalOrders: handlerOf(user, historicalOrders),
  orderStatus: handlerOf({ ...user, oid: z.union([whole, cloid]) }, (context, { oid }) => orderStatus(context, oid)),
  userFills: handlerOf(user, async (context) =>
    fillViewsOf(context, (await readFills(context, {}, FILLS_SHOWN_MAX)).slice(0, FILLS_SHOWN_MAX)),
  ),
  userFillsByTime: handlerOf({ ...user, ...period }, async (context, request) => {
    const fills = (await readFills(context, request)).slice(0, HISTORY_ROWS_MAX);
    return fillViewsOf(context, fills.reverse().slice(0, FILLS_SHOWN_MAX));
  }),
  userFunding: handlerOf({ ...user, ...period }, userFunding),
  userFees: handlerOf(user, userFees),
  // HG1, HG3: no other key can sign, and no builder gets a fee.
  extraAgents: handlerOf(user, () => []),
  maxBuilderFee: handlerOf(user, () => 0),
  // Spot balances and margin are apart.
  userAbstraction: handlerOf(user, () => "disabled"),
};

/** Throws Refused, or ClientError if no node answers. */
export const respondToInfo = async (context: Context, json: unknown): Promise<unknown> => entryOf(REQUESTS, json, "request")(context, json);
