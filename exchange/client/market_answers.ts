/** The SDK's view of the responses about markets (CL4); exchange/types/markets/routes.ts describes each field. Only what carries a proof can be verified,
 *  see market_proof.ts. Prices are in ticks, sizes in lots, and money is in scaled base units. */

import { type CertifiedAccount, certifiedOf } from "../../client/answers.ts";
import type { JsonObject } from "../../client/json.ts";
import type { Height } from "../../types/ids.ts";
import type { InputOf } from "../../types/rpc/route.ts";
import { type Infer, select } from "../../types/schema/index.ts";
import {
  bookRoute,
  candlesRoute,
  depthEvent,
  fillsRoute,
  latestFillsRoute,
  marketEvent,
  marketsRoute,
  orderRoute,
  subaccountRoute,
  type tickerRoute,
} from "../types/markets/routes.ts";

const MARKET = ["market", "base", "quote", "lot", "tickValue", "state", "orderValueMin", "bandPpm", "bid?", "ask?"] as const;
const POSITION = ["height", "index", "timeMs", "market"] as const;
const OWNER = ["owner?", "subaccount?", "id", "layer?"] as const;
const PARTY = [...OWNER, "fee", "left"] as const;
const FILL = [...POSITION, "price", "size", "taker", { buyer: PARTY, seller: PARTY }] as const;
const ORDER = ["status", "why?", "market", "side", "filledSize", "averagePrice?", "fees", "openSize", "height", "index"] as const;
const OPEN_ORDER = ["market", "id", "side", "price", "size", "tillMs", "place", "placedMs?", "isPostOnly?", "isReduceOnly?"] as const;

const marketList = select(marketsRoute.response, ["height", { markets: MARKET }, "assets"]);
const candles = select(candlesRoute.response, ["candles"]);
const subaccount = select(subaccountRoute.response, [
  "height",
  { holdings: ["asset", "free", "reserved", "volume?", "volumeBefore?"] },
  "shardHoldings?",
  "timeMs?",
  { orders: OPEN_ORDER },
  "cancelAfter",
  "cancelAfterMs?",
  "quoteNumber",
  "orderUnitsMax?",
]);
const orderStatus = select(orderRoute.response, [...ORDER, "timeMs?", "placedMs?"]);
const book = select(bookRoute.response, ["height", "timeMs?", "market", "bids", "asks", "mark?", "shard?"]);
const fillsPage = select(fillsRoute.response, ["toHeight", { fills: FILL }, "next?"]);
const latestFills = select(latestFillsRoute.response, [{ fills: FILL }]);
const marketChange = select(marketEvent, ["type", ...FILL, ...OWNER, "side", "why?", "state", "isReduced?", "isHalted?"]);

export type MarketList = Infer<typeof marketList>;
/** The least value of a new order, price · size · tickValue, is `orderValueMin`. `bid` and `ask` are the best prices. */
export type ListedMarket = MarketList["markets"][number];
/** `timeMs` is the time of the block at `height`. */
export type BookAnswer = Omit<Infer<typeof book>, "mark" | "shard"> & Partial<Pick<Infer<typeof book>, "mark" | "shard">>;
export type TickerAnswer = Infer<typeof tickerRoute.response>;
export type Candle = Infer<typeof candles>["candles"][number];
export type CandleInterval = InputOf<typeof candlesRoute>["span"];
/** The intervals that a node stores. It computes the others from these. */
export type CandleSpan = Exclude<CandleInterval, "5m" | "15m" | "4h">;
/** The status of an order, also after its end. `height` and `index` name its last event, which `marketEvent` proves. */
export type OrderStatus = Infer<typeof orderStatus>;
/** The newest trades first. Pass `next` as `before` for the next page; it is undefined on the last one. */
export type FillsPage = Infer<typeof fillsPage>;
export type Fill = FillsPage["fills"][number];
/** One side of a trade. A negative `fee` is a rebate, and `left` is what stays open. */
export type TradeParty = Fill["buyer"];
/** Whose order it is. Only an order that belongs to a quote has a `layer`. */
export type OrderOwner = Omit<TradeParty, "fee" | "left">;
export type MarketChange = Infer<typeof marketChange>;
/** The levels of a book that one block changed. A level of size 0 is empty now. */
export type DepthChange = Infer<typeof depthEvent>;

export interface SubaccountAnswer extends Omit<Infer<typeof subaccount>, "cancelAfter" | "cancelAfterMs" | "shardHoldings"> {
  /** On a chain with shards: what it holds beside the hub. */
  readonly shardHoldings?: Infer<typeof subaccount>["shardHoldings"];
  readonly cancelAfter: Height | undefined;
  /** The block time of a dead man's switch that was set by time. */
  readonly cancelAfterMs?: number | undefined;
  /** For `verifyHoldings`, and some blocks older than the rest. Undefined: the node has none yet. */
  readonly certified: CertifiedAccount | undefined;
}

export const marketListOf = marketList.read;
export const bookOf = book.read;
export const candlesOf = (json: unknown): readonly Candle[] | undefined => candles.read(json)?.candles;
export const orderStatusOf = orderStatus.read;
export const fillsPageOf = fillsPage.read;
export const latestFillsOf = (json: unknown): readonly Fill[] | undefined => latestFills.read(json)?.fills;
/** The proof of an event, a receipt or an order. */
export const marketProofOf = certifiedOf;
/** An event of the stream. */
export const marketChangeOf = (type: unknown, json: JsonObject): MarketChange | undefined => marketChange.read({ ...json, type });
export const depthChangeOf = depthEvent.read;

export function subaccountOf(json: unknown): SubaccountAnswer | undefined {
  const response = subaccount.read(json);
  const cancelAfter = response?.cancelAfter === 0 ? undefined : (response?.cancelAfter as Height);
  return response && { ...response, cancelAfter, certified: certifiedOf(json) };
}
