/** What a node answers about markets, read by hand (CL4). All of it is the word of that node, but for what carries a proof: see market_proof.ts. Prices are in
 *  ticks, sizes in lots, money in grains. */

import type { AccountId, Height, TimestampMs } from "../types/ids.ts";
import { GONE_REASONS, type GoneReason } from "../types/markets/market_event.ts";
import {
  type Book,
  type BookLevel,
  MARKET_STATES,
  type Market,
  type MarketAsset,
  type MarketState,
  type OpenOrder,
  type Side,
} from "../types/markets/markets.ts";
import { type CertifiedAccount, certifiedOf } from "./answers.ts";
import { hashOf, integerOf, type JsonObject, listOf, objectOf, textOf } from "./json.ts";

export interface ListedMarket extends Market {
  /** Least value of a new order, in grains of the quote asset: price · size · tickValue. A sell order counts at no more than the best price in the book. */
  readonly orderValueMin: number;
  /** How far beyond the first price that it meets a taker trades, in millionths. */
  readonly bandPpm: number;
  readonly bid: number | undefined;
  readonly ask: number | undefined;
}

export interface MarketList {
  /** After which block. */
  readonly height: Height;
  readonly markets: readonly ListedMarket[];
  readonly assets: readonly MarketAsset[];
}

export interface BookAnswer extends Book {
  readonly height: Height;
}

export interface Candle {
  readonly startMs: TimestampMs;
  readonly open: number;
  readonly high: number;
  readonly low: number;
  readonly close: number;
  readonly size: number;
  readonly trades: number;
}
export type CandleSpan = "1s" | "1m" | "1h" | "1d";

export interface SubaccountAnswer {
  readonly height: Height;
  readonly holdings: readonly { readonly asset: number; readonly free: number; readonly reserved: number }[];
  readonly orders: readonly OpenOrder[];
  readonly cancelAfter: Height | undefined;
  /** A quote needs this number or a higher one. */
  readonly quoteNumber: number;
  /** For `verifyHoldings`, some blocks older. Undefined: the node has none to show. */
  readonly certified: CertifiedAccount | undefined;
}

/** What became of an order, also after its end. */
export interface OrderStatus {
  readonly status: "open" | "filled" | "gone";
  /** Of one that is gone. */
  readonly why: GoneReason | undefined;
  readonly market: number;
  readonly side: Side;
  readonly filledSize: number;
  /** Undefined: nothing was filled. */
  readonly averagePrice: number | undefined;
  /** In grains of the quote asset; below zero: it was paid. */
  readonly fees: number;
  /** Still open, or when it ended. */
  readonly openSize: number;
  /** Of its last event, which `marketEvent` proves. */
  readonly height: Height;
  readonly index: number;
}

/** One side of a trade, or whose order something happened to. */
export interface OrderOwner {
  readonly owner: AccountId | undefined;
  readonly subaccount: number | undefined;
  readonly id: number;
  /** Of a quote; undefined: it is an order with an id of its own. */
  readonly layer: number | undefined;
}

export interface TradeParty extends OrderOwner {
  readonly fee: number;
  /** Open afterwards. */
  readonly left: number;
}

interface OfMarket {
  readonly height: Height;
  /** Among the events of its height: with it, `height.index` names the event. */
  readonly index: number;
  readonly timeMs: TimestampMs;
  readonly market: number;
}

export interface Fill extends OfMarket {
  readonly price: number;
  readonly size: number;
  /** Who took; both where sealed orders met in the middle. */
  readonly taker: Side | "both";
  readonly buyer: TradeParty;
  readonly seller: TradeParty;
}

export interface OrderChange extends OfMarket, OrderOwner {
  readonly side: Side;
  readonly price: number;
  readonly size: number;
}

export type MarketChange =
  | ({ readonly type: "fill" } & Fill)
  | ({ readonly type: "rested" } & OrderChange)
  | ({ readonly type: "gone"; readonly why: GoneReason | undefined } & OrderChange)
  | ({ readonly type: "market"; readonly state: MarketState } & OfMarket);

export interface FillsPage {
  /** What was executed after this height is not in it yet. */
  readonly toHeight: Height;
  /** The newest first. */
  readonly fills: readonly Fill[];
  /** Give it as `before` for the next page; undefined: this was the last one. */
  readonly next: string | undefined;
}

const LIST_MAX = 65_536;

export function marketListOf(json: unknown): MarketList | undefined {
  const answer = objectOf(json);
  const height = integerOf(answer?.height) as Height | undefined;
  const markets = listOf(answer?.markets, marketOf, LIST_MAX);
  const assets = listOf(answer?.assets, assetOf, LIST_MAX);
  return height === undefined || markets === undefined || assets === undefined ? undefined : { height, markets, assets };
}

export function bookOf(json: unknown): BookAnswer | undefined {
  const answer = objectOf(json);
  const [height, market] = [integerOf(answer?.height) as Height | undefined, integerOf(answer?.market)];
  const [bids, asks] = [listOf(answer?.bids, levelOf, LIST_MAX), listOf(answer?.asks, levelOf, LIST_MAX)];
  if (height === undefined || market === undefined || bids === undefined || asks === undefined) return undefined;
  return { height, market, bids, asks };
}

export const candlesOf = (json: unknown): readonly Candle[] | undefined =>
  listOf(
    objectOf(json)?.candles,
    (item) => numbersOf<Candle>(item, ["startMs", "open", "high", "low", "close", "size", "trades"]),
    LIST_MAX,
  );

export function subaccountOf(json: unknown): SubaccountAnswer | undefined {
  const answer = objectOf(json);
  const numbers = numbersOf<{ height: Height; cancelAfter: number; quoteNumber: number }>(answer, ["height", "cancelAfter", "quoteNumber"]);
  const holdings = listOf(
    answer?.holdings,
    (item) => numbersOf<SubaccountAnswer["holdings"][number]>(item, ["asset", "free", "reserved"]),
    LIST_MAX,
  );
  const orders = listOf(answer?.orders, openOrderOf, LIST_MAX);
  if (answer === undefined || numbers === undefined || holdings === undefined || orders === undefined) return undefined;
  const { height, cancelAfter, quoteNumber } = numbers;
  const certified = certifiedOf(answer);
  return { height, holdings, orders, cancelAfter: cancelAfter === 0 ? undefined : (cancelAfter as Height), quoteNumber, certified };
}

const ORDER_NUMBERS = ["market", "filledSize", "openSize", "height", "index"] as const;

export function orderStatusOf(json: unknown): OrderStatus | undefined {
  const answer = objectOf(json);
  const numbers = numbersOf<Pick<OrderStatus, (typeof ORDER_NUMBERS)[number]>>(answer, ORDER_NUMBERS);
  const side = sideOf(answer?.side);
  const status = (["open", "filled", "gone"] as const).find((each) => each === answer?.status);
  const fees = signedOf(answer?.fees);
  if (answer === undefined || numbers === undefined || side === undefined || status === undefined || fees === undefined) return undefined;
  const averagePrice = typeof answer.averagePrice === "number" ? answer.averagePrice : undefined;
  return { ...numbers, status, side, fees, averagePrice, why: reasonOf(answer.why) };
}

export function fillsPageOf(json: unknown): FillsPage | undefined {
  const answer = objectOf(json);
  const toHeight = integerOf(answer?.toHeight) as Height | undefined;
  const fills = listOf(answer?.fills, (item) => fillOf(objectOf(item)), LIST_MAX);
  return toHeight === undefined || fills === undefined ? undefined : { toHeight, fills, next: textOf(answer?.next) };
}

/** Of an event, a receipt or an order. */
export const marketProofOf = (json: unknown): CertifiedAccount | undefined => {
  const answer = objectOf(json);
  return answer && certifiedOf(answer);
};

/** As streams tell it. */
export function marketChangeOf(type: unknown, json: JsonObject): MarketChange | undefined {
  if (type === "fill") {
    const fill = fillOf(json);
    return fill && { type, ...fill };
  }
  const place = numbersOf<OfMarket>(json, ["height", "index", "timeMs", "market"]);
  if (place === undefined) return undefined;
  if (type === "market") {
    const state = stateOf(json.state);
    return state && { type, ...place, state };
  }
  const side = sideOf(json.side);
  const order = numbersOf<{ price: number; size: number }>(json, ["price", "size"]);
  const owner = ownerOf(json);
  if (side === undefined || order === undefined || owner === undefined || (type !== "rested" && type !== "gone")) return undefined;
  const change = { ...place, ...order, ...owner, side };
  return type === "gone" ? { type, ...change, why: reasonOf(json.why) } : { type, ...change };
}

/** These fields, all of them integers from 0 on. */
function numbersOf<Numbers>(item: unknown, names: readonly (keyof Numbers & string)[]): Numbers | undefined {
  const json = objectOf(item);
  const values = names.map((name) => [name, integerOf(json?.[name])] as const);
  return values.some(([, value]) => value === undefined) ? undefined : (Object.fromEntries(values) as Numbers);
}

const sideOf = (value: unknown): Side | undefined => (value === "buy" || value === "sell" ? value : undefined);
const signedOf = (value: unknown): number | undefined => (typeof value === "number" && Number.isSafeInteger(value) ? value : undefined);
const stateOf = (value: unknown): MarketState | undefined => (Object.keys(MARKET_STATES) as MarketState[]).find((state) => state === value);
const reasonOf = (value: unknown): GoneReason | undefined => (Object.keys(GONE_REASONS) as GoneReason[]).find((reason) => reason === value);

function marketOf(item: unknown): MarketList["markets"][number] | undefined {
  const json = objectOf(item);
  const numbers = numbersOf<Omit<ListedMarket, "state" | "bid" | "ask">>(json, [
    ...(["market", "base", "quote", "lot", "tickValue"] as const),
    ...(["orderValueMin", "bandPpm"] as const),
  ]);
  const state = stateOf(json?.state);
  return numbers && state && { ...numbers, state, bid: integerOf(json?.bid), ask: integerOf(json?.ask) };
}

const assetOf = (item: unknown): MarketAsset | undefined => numbersOf<MarketAsset>(item, ["asset", "grainDigits", "unit", "held"]);
const levelOf = (item: unknown): BookLevel | undefined => numbersOf<BookLevel>(item, ["price", "size", "orders"]);

function openOrderOf(item: unknown): OpenOrder | undefined {
  const numbers = numbersOf<Omit<OpenOrder, "side">>(item, ["market", "id", "price", "size", "tillMs", "place"]);
  const side = sideOf(objectOf(item)?.side);
  return numbers && side && { ...numbers, side };
}

function ownerOf(json: JsonObject | undefined): OrderOwner | undefined {
  const id = integerOf(json?.id);
  if (id === undefined) return undefined;
  return { owner: hashOf<AccountId>(json?.owner), subaccount: integerOf(json?.subaccount), id, layer: integerOf(json?.layer) };
}

function partyOf(item: unknown): TradeParty | undefined {
  const json = objectOf(item);
  const [owner, fee, left] = [ownerOf(json), signedOf(json?.fee), integerOf(json?.left)];
  return owner === undefined || fee === undefined || left === undefined ? undefined : { ...owner, fee, left };
}

function fillOf(json: JsonObject | undefined): Fill | undefined {
  const numbers = numbersOf<OfMarket & { price: number; size: number }>(json, ["height", "index", "timeMs", "market", "price", "size"]);
  const taker = json?.taker === "both" ? "both" : sideOf(json?.taker);
  const [buyer, seller] = [partyOf(json?.buyer), partyOf(json?.seller)];
  if (numbers === undefined || taker === undefined || buyer === undefined || seller === undefined) return undefined;
  return { ...numbers, taker, buyer, seller };
}
