/** The RPC routes of markets. Prices are in ticks, sizes in lots, and money is in scaled base units. */

import { type AgentRights, MARKET_STATES, type MarketState } from "../../../types/markets/terms.ts";
import { resultProofRoute } from "../../../types/rpc/receipt_proof.ts";
import { defineRoute, parameter } from "../../../types/rpc/route.ts";
import {
  accountParameter,
  certifiedProof,
  count,
  eventPositionParameter,
  extensible,
  fast,
  HEIGHT_MAX,
  height,
  LIST_MAX,
  nextPage,
  pageSize,
  timestamp,
  wholeMs,
} from "../../../types/rpc/values.ts";
import { t } from "../../../types/schema/index.ts";
import { GONE_REASONS, type GoneReason } from "./market_event.ts";
import { ORDER_ID_MAX } from "./markets.ts";

export const BOOK_DEPTH_MAX = 1_000;
export const CANDLES_MAX = 1_000;
export const TRADES_PAGE_MAX = 100;

const SUBACCOUNT = "an account is 64 lower-case hex digits, a subaccount a number from 0 to 65535";
const NO_MARKET = { notFound: "the chain has no markets, or no such market" };
const NO_HISTORY = { notFound: "the node knows nothing by that name, or keeps no history of the markets" };
const NO_PROOF = { ...NO_HISTORY, busy: "no certified header names a state that has it yet" };

export const marketParameter = parameter(t.integer(1, 2 ** 32 - 2).describe("the number of the market"), {
  error: "a market is a number from 1 on",
});
const ofAccount = { id: accountParameter(SUBACCOUNT) };
const ofSubaccount = { ...ofAccount, number: parameter(t.u16.describe("the number of the subaccount"), { error: SUBACCOUNT }) };
const ofOrder = {
  ...ofSubaccount,
  order: parameter(count.describe("the id that the owner gave the order"), { error: "an order has a number" }),
};

const market = count;
const ticks = count.describe("in ticks");
const lots = count.describe("in lots");
const grains = count.describe("in grains");
const signed = t.integer(-Number.MAX_SAFE_INTEGER);
const fee = signed.describe("in grains of the quote asset; negative: a rebate");
const side = t.literal("buy", "sell");
const state = t.literal(...(Object.keys(MARKET_STATES) as MarketState[]));
const why = t.literal(...(Object.keys(GONE_REASONS) as GoneReason[]));
const span = t.literal("1s", "1m", "5m", "15m", "1h", "4h", "1d");
const tillMs = wholeMs.describe("when it expires, in ms since 1970; 0: never");
const place = count.describe("in the queue: at one price the lower one trades first");
const stateTimeMs = wholeMs.describe("the time of the block at `height`, in ms since 1970");
const knownFromMs = t.optional(wholeMs).describe("this node may lack trades before this time; left out: it lacks none");
const toHeight = height.describe("the last height that is indexed");

const auction = t
  .optional(t.object({ batchMs: count.describe("between auctions; 0: the next is the last"), atMs: wholeMs.describe("the next auction") }))
  .describe("while the market trades in batch auctions");
const conditions = t
  .optional(
    t.object({
      reference: ticks.describe("the middle of the band, in ticks; 0: there is none"),
      low: ticks.describe("a seller's limit is raised to this"),
      high: ticks.describe("a buyer's limit is lowered to this"),
      auction,
      isHalted: t.bool.describe("a failed check has made the market cancel-only"),
    }),
  )
  .describe("from version 2 of the markets on");

const terms = {
  market,
  base: count.describe("the asset that is traded"),
  quote: count.describe("the asset that prices are in"),
  lot: count.describe("grains of the base asset in a lot"),
  tickValue: count.describe("grains of the quote asset that a lot is worth at one tick"),
  state,
};
const contract = t.object({
  feed: t.matching(/^[A-Z\d]{1,12}\/[A-Z\d]{1,12}$/).describe("the symbol of its price feed, such as BTC/USD"),
  sizeDecimals: t.u8.describe("a lot is `lot` times 10 to minus this power of the underlying"),
  takerPpm: count,
  makerPpm: signed.describe("negative: a rebate"),
  isolatedFund: t.optional(count).describe("only if the contract is isolated: the number of its insurance fund"),
});
const series = t.object({
  perpetual: count.describe("the market of the perpetual whose `contract` it shares"),
  kind: t.enum("future", "call", "put"),
  strike: count.describe("in ticks; 0 for a future"),
  expiryMs: count,
  ceiling: t.optional(count).describe("only under segregated margin: the highest settlement price, in ticks"),
});
const listedMarket = t.object({
  ...terms,
  conditions,
  clearing: t.optional(count.describe("only for a contract market, whose base equals its quote: the id of the module that clears it")),
  orderValueMin: count.describe("least value of a new order, in grains of the quote asset; a sell counts at no more than the best price"),
  bandPpm: count.describe("the band in millionths: around the reference, or in version 1 beyond the first price that a taker meets"),
  bid: t.nullable(ticks),
  ask: t.nullable(ticks),
  contract: t.optional(contract).describe("of a perpetual, whose `base` equals its `quote`, until it is settled"),
  series: t.optional(series).describe("of a dated future or an option, which has no `contract`, until it is settled"),
});
const asset = t.object({
  asset: count,
  grainDigits: count.describe("a grain is 10 to this power of the asset's smallest units"),
  unit: count.describe("grains that make about a dollar; 0: no prices are in this asset"),
  held: count.describe("grains in all subaccounts together"),
});
const feeLevel = t.object({
  fromUnits: count.describe("traded in 30 days, in units of the quote asset"),
  takerPpm: signed,
  makerPpm: signed.describe("negative: a rebate"),
});

export const marketsRoute = defineRoute({
  method: "GET",
  path: "/v1/markets",
  summary: "All markets with their terms and best prices",
  response: t
    .object({
      height,
      markets: t.list(listedMarket, LIST_MAX),
      assets: t.list(asset, LIST_MAX),
      feeLevels: t.list(feeLevel, LIST_MAX),
      version: t.optional(count).describe("of the rules of the markets; left out: 1"),
      venue: t.optional(t.account).describe("the account that opens markets"),
      orderUnitsMin: t.optional(t.integer(1, 2 ** 32 - 1)).describe("the least value of a new order, in units of its quote asset"),
      subaccountFee: t.optional(t.u128).describe("for opening a subaccount, in the smallest unit of the fee asset"),
      bandPpm: t.optional(count).describe("the band of spot markets, in millionths"),
    })
    .named("Markets"),
  errors: { notFound: "the chain has no markets" },
});

const level = t.object({ price: ticks, size: lots, orders: count });
const levels = t.list(level, LIST_MAX).describe("the best price first");

const mark = t.optional(count).describe("of a perpetual in auction, whose book may be crossed; in ticks");
const shard = t.optional(count).describe("on a chain with shards: the one on which the market trades");

export const bookRoute = defineRoute({
  method: "GET",
  path: "/v1/markets/:market/book",
  summary: "An order book",
  parameters: { market: marketParameter, depth: pageSize(BOOK_DEPTH_MAX, 20, "depth") },
  advice: "for example /v1/markets/1/book?depth=10",
  response: t.object({ height, timeMs: stateTimeMs, market, bids: levels, asks: levels, mark, shard }).named("Book"),
  errors: NO_MARKET,
});

const ofDay = (what: string) => t.nullable(ticks).describe(`${what} of the 24 hours, in ticks; null: they had no trade`);

export const tickerRoute = defineRoute({
  method: "GET",
  path: "/v1/markets/:market/ticker",
  summary: "The last price, the best prices, and the trades of the last 24 hours",
  parameters: { market: marketParameter },
  advice: "for example /v1/markets/1/ticker",
  response: t
    .object({
      height,
      timeMs: stateTimeMs,
      market,
      last: t.nullable(ticks).describe("the price of the last trade, however old, in ticks; null: this node has seen none"),
      bid: t.nullable(ticks),
      ask: t.nullable(ticks),
      fromMs: wholeMs.describe("the start of the 24 hours, rounded up to a minute"),
      open: ofDay("the first price"),
      high: ofDay("the highest price"),
      low: ofDay("the lowest price"),
      change: t.nullable(signed).describe("last - open, in ticks"),
      volume: count.describe("lots traded in the 24 hours"),
      value: t.optional(t.u128).describe("their sum of ticks · lots; left out until the node has recorded it for a day"),
      trades: count,
      conditions,
      knownFromMs,
    })
    .named("Ticker"),
  errors: NO_HISTORY,
});

const candle = t.object({ startMs: timestamp, open: ticks, high: ticks, low: ticks, close: ticks, size: lots, trades: count });

export const candlesRoute = defineRoute({
  method: "GET",
  path: "/v1/markets/:market/candles",
  summary: "The latest candles, the newest last. A span without a trade has none",
  parameters: {
    market: marketParameter,
    span: parameter(span.describe("the duration of one candle"), {
      default: "1m",
      error: "span must be one of 1s, 1m, 5m, 15m, 1h, 4h, 1d",
    }),
    before: parameter(t.integer(0, HEIGHT_MAX).describe("only candles before this time, in ms since 1970"), {
      isOptional: true,
      error: "before must be a time in ms",
    }),
    count: pageSize(CANDLES_MAX, 100),
  },
  advice: "for example /v1/markets/1/candles?span=1m&count=60",
  response: t.object({ market, span, candles: t.list(candle, LIST_MAX), knownFromMs }),
  errors: NO_HISTORY,
});

const position = { height, index: count.describe("among the events of its height"), timeMs: timestamp };
const orderOwner = {
  owner: t.nullable(t.account),
  subaccount: t.nullable(count),
  id: count.describe("of the order"),
  layer: t.nullable(count).describe("of a quote; null: it is an order with an id of its own"),
};
const party = t.object({ ...orderOwner, fee, left: count.describe("lots that are open afterwards") });
const taker = t.literal("buy", "sell", "both").describe("both: sealed orders crossed, or an auction");
const orderChange = { ...position, market, side, price: ticks, size: lots, ...orderOwner };

export const fill = t.object({ ...position, market, price: ticks, size: lots, taker, buyer: party, seller: party });

/** A market event as it appears in proofs and the event stream. */
const isReduced = t.optional(t.bool).describe("the order was in the book already, and keeps its place with this smaller size");

export const marketEvent = t.union(
  "type",
  t.object({ type: t.literal("fill"), ...fill.shape }),
  t.object({ type: t.literal("rested"), ...orderChange, place, tillMs, isReduced }),
  t.object({ type: t.literal("gone"), ...orderChange, why }),
  t.object({ type: t.literal("market"), ...position, ...terms, auction, isHalted: t.optional(t.bool) }),
);

/** More than the chain has orders, and a block new ones. */
const changedLevels = t.list(level, 2 ** 22);

/** X61: the levels of one book that a block changed, in the event stream only. A level of size 0 is empty now. */
export const depthEvent = t.object({ type: t.literal("depth"), ...position, market, bids: changedLevels, asks: changedLevels });

export const latestFillsRoute = defineRoute({
  method: "GET",
  path: "/v1/markets/:market/fills",
  summary: "The latest trades of a market: up to 1,000, of up to 64 heights",
  parameters: {
    market: marketParameter,
    from: parameter(t.integer(0, HEIGHT_MAX).describe("the lowest height"), { default: 0, error: "from must be a height" }),
    count: pageSize(1_000, 1_000, "count"),
  },
  advice: "for example /v1/markets/1/fills?from=1200",
  response: t.object({ toHeight: height.describe("continue from the next height"), fills: t.list(fill, LIST_MAX) }).named("LatestFills"),
  errors: NO_HISTORY,
});

export const fillsRoute = defineRoute({
  method: "GET",
  path: "/v1/accounts/:id/fills",
  summary: "The trades of all subaccounts of an account, the newest first",
  parameters: { ...ofAccount, before: parameter(eventPositionParameter, { isOptional: true }), count: pageSize(TRADES_PAGE_MAX, 50) },
  advice: "for example /v1/accounts/<key>/fills?count=20",
  response: t.object({ account: t.account, toHeight, fills: t.list(fill, LIST_MAX), next: nextPage }).named("Fills"),
  errors: NO_HISTORY,
});

export const agentRoute = defineRoute({
  method: "GET",
  path: "/v1/accounts/:id/agent",
  summary: "The subaccount for which an agent trades",
  parameters: ofAccount,
  advice: "for example /v1/accounts/<key>/agent",
  response: t
    .object({
      height,
      serves: t.object({ owner: t.account, number: count }),
      rights: t.literal<AgentRights>("none", "cancel", "trade"),
      market: t.nullable(market).describe("null: all markets"),
      tillMs,
    })
    .named("Agent"),
  errors: { notFound: "the chain has no markets, or the account is no agent" },
});

const holding = t.object({
  asset: count,
  free: grains,
  reserved: count.describe("grains that open orders may need"),
  volume: count.describe("grains traded in the current 30 days"),
  volumeBefore: count.describe("grains traded in the 30 days before"),
});
const placedMs = t.nullable(wholeMs).describe("when it entered the book, in ms since 1970; null: before this node's history");
const flags = { isPostOnly: t.optional(t.bool), isReduceOnly: t.optional(t.bool) };
const openOrder = t.object({ market, id: count, side, price: ticks, size: lots, tillMs, place, placedMs, ...flags });

export const subaccountRoute = defineRoute({
  method: "GET",
  path: "/v1/accounts/:id/subaccounts/:number",
  summary: "The holdings and open orders of a subaccount, with a proof of the holdings",
  parameters: { ...ofSubaccount, fast },
  advice: "for example /v1/accounts/<key>/subaccounts/0",
  response: t
    .object({
      height,
      timeMs: stateTimeMs,
      owner: t.account,
      number: count,
      slot: count.describe("its index in the ledger"),
      holdings: t.list(holding, LIST_MAX),
      shardHoldings: t
        .optional(t.list(t.object({ shard: count, asset: count, free: count, reserved: count }), LIST_MAX))
        .describe("on a chain with shards: what it holds on the others than the hub, in grains. `holdings` and the proof are the hub's"),
      openOrders: count,
      cancelAfter: count.describe("above this height all its orders are cancelled; 0: never"),
      cancelAfterMs: t.optional(count).describe("from this block time on all its orders are cancelled"),
      quoteNumber: count.describe("a quote needs this number or a higher one"),
      orderUnitsMax: t.optional(count).describe("the owner's limit on the value of one order, in units of its quote asset"),
      fromHeight: t.optional(count).describe("from version 2 of the markets on: the height of its opening, or of the upgrade"),
      orders: t.list(openOrder, LIST_MAX),
      proof: t.nullable(certifiedProof.shape.proof),
      header: t.nullable(certifiedProof.shape.header),
      certificate: t.nullable(certifiedProof.shape.certificate),
    })
    .named("Subaccount"),
  errors: { notFound: "the chain has no markets, or no such subaccount" },
});

export const orderRoute = defineRoute({
  method: "GET",
  path: "/v1/accounts/:id/subaccounts/:number/orders/:order",
  summary: "The status of an order, also after its end. `height`, `index` and `timeMs` are those of its last event",
  parameters: {
    ...ofOrder,
    from: parameter(t.integer(0, HEIGHT_MAX).describe("the height at which it was placed; finds it also while the index is behind"), {
      isOptional: true,
    }),
  },
  advice: "for example /v1/accounts/<key>/subaccounts/0/orders/7",
  response: t
    .object({
      toHeight,
      id: count,
      status: t.literal("open", "filled", "gone"),
      why: t.nullable(why),
      market,
      side,
      filledSize: lots,
      averagePrice: t.nullable(t.number).describe("in ticks; null: nothing was filled"),
      fees: fee,
      openSize: count.describe("lots that are open, or were when the order ended"),
      ...position,
      timeMs: wholeMs,
      placedMs: wholeMs.describe("the time of the first of its events that this node has"),
    })
    .named("OrderOutcome"),
  errors: NO_HISTORY,
});

export const marketEventRoute = defineRoute({
  method: "GET",
  path: "/v1/markets/events/:place",
  summary: "An event of the markets, with its proof",
  parameters: { place: eventPositionParameter, fast },
  advice: "for example /v1/markets/events/1200.3",
  response: t.object({ event: extensible(marketEvent), ...certifiedProof.shape }).named("MarketEvent"),
  errors: NO_PROOF,
});

const marketProof = certifiedProof.named("MarketProof");

export const receiptProofRoute = defineRoute({
  ...resultProofRoute,
  parameters: {
    ...resultProofRoute.parameters,
    account: parameter(t.account.describe("with `order`: its owner"), { isOptional: true, error: SUBACCOUNT }),
    subaccount: parameter(t.u16.describe("with `order`: its subaccount"), { default: 0, error: SUBACCOUNT }),
    order: parameter(t.integer(0, ORDER_ID_MAX - 1).describe("an order that the transaction placed; adds its status"), {
      isOptional: true,
    }),
  },
  response: t
    .object({ ...certifiedProof.shape, order: t.optional(orderRoute.response).describe("not proven; left out: the node knows none") })
    .named("ReceiptProof"),
  errors: NO_PROOF,
});

export const orderProofRoute = defineRoute({
  method: "GET",
  path: "/v1/accounts/:id/subaccounts/:number/orders/:order/proof",
  summary: "The proof of an open order",
  parameters: { ...ofOrder, fast },
  advice: "for example /v1/accounts/<key>/subaccounts/0/orders/7/proof",
  response: marketProof,
  errors: NO_PROOF,
});
