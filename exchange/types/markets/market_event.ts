/** What happened in the markets of a block, 64 bytes an event (X58), in the order in which it happened. The ledger writes the words; everybody
 *  else reads and writes events here. Subaccounts are named by their slot in the state. */

import { MARKET_EVENT_BYTES } from "../../../types/markets/root_limits.ts";
import { MARKET_STATES, type MarketState, type Side } from "../../../types/markets/terms.ts";

export const MARKET_EVENT_TYPES = { fill: 1, rested: 2, gone: 3, market: 4 } as const;

/** Why an order was removed without being filled. time: it expired. silence: the dead man's switch was due. unfilled: it took
 *  what it could, and does not rest. wouldTake: it was post-only. band: the next price was outside the band. room: the block had no
 *  capacity left. money: insufficient funds or margin, or what was left is worth less than the least order. paused: the guards have
 *  paused its subaccount. lossLimit: its fill would have passed the subaccount's loss limit, which starts no pause (X68). */
export const GONE_REASONS = {
  cancelled: 1,
  time: 2,
  silence: 3,
  unfilled: 4,
  wouldTake: 5,
  band: 6,
  room: 7,
  sameOwner: 8,
  money: 9,
  marketClosed: 10,
  paused: 11,
  lossLimit: 12,
} as const;
export type GoneReason = keyof typeof GONE_REASONS;

/** One side of a trade. */
export interface FillParty {
  readonly subaccount: number;
  readonly id: number;
  /** In scaled base units of the quote asset. Negative for a rebate. */
  readonly fee: number;
  /** Lots of the order that are open afterwards. */
  readonly left: number;
}

export interface FillEvent {
  readonly type: "fill";
  readonly market: number;
  readonly price: number;
  readonly size: number;
  /** The taker's side; "both" if sealed orders matched at the midpoint, and in an auction. */
  readonly taker: Side | "both";
  readonly buyer: FillParty;
  readonly seller: FillParty;
}

interface OrderEvent {
  readonly market: number;
  readonly side: Side;
  readonly price: number;
  /** Lots that were open. */
  readonly size: number;
  readonly subaccount: number;
  readonly id: number;
}

/** The order now rests in the book. It replaces any order with the same id, as quotes do. */
export interface RestedEvent extends OrderEvent {
  readonly type: "rested";
  readonly place: number;
  /** 0: no end. */
  readonly tillMs: number;
  /** X238: the order was in the book already, and keeps its `place` with this smaller size. */
  readonly isReduced?: true;
}

export interface GoneEvent extends OrderEvent {
  readonly type: "gone";
  readonly why: GoneReason;
}

/** A market was opened, or its state set. */
export interface MarketStateEvent {
  readonly type: "market";
  readonly market: number;
  readonly state: MarketState;
  readonly base: number;
  readonly quote: number;
  readonly lot: number;
  readonly tickValue: number;
  /** X71: only while the market trades in auctions. `batchMs` 0: the next one is its last. */
  readonly auction?: { readonly batchMs: number; readonly atMs: number };
  /** X47: only while a failed check keeps the market in `cancelsOnly`. */
  readonly isHalted?: true;
}

export type MarketEvent = FillEvent | RestedEvent | GoneEvent | MarketStateEvent;

/** 32-bit little-endian words of an event. `head`: type in the first byte; in the second the side (1: sell) or, of a fill, who took (1: buyer, 2: seller, 3: both);
 *  in the third the reason, the market's state, or 1 for `isReduced`. */
export const EVENT = {
  head: 0,
  market: 1,
  price: 2,
  size: 3,
  subaccount: 4,
  id: 6,
  place: 8,
  tillMs: 10,
  buyer: 4,
  seller: 5,
  buyerId: 6,
  sellerId: 8,
  buyerFee: 10,
  sellerFee: 12,
  buyerLeft: 14,
  sellerLeft: 15,
  base: 4,
  quote: 5,
  lot: 6,
  tickValue: 8,
  auctionAtMs: 10,
  batchMs: 12,
  isHalted: 13,
  words: MARKET_EVENT_BYTES / 4,
} as const;

export const EVENT_TAKERS = { buy: 1, sell: 2, both: 3 } as const;

/** Decodes all events of a block; undefined if the bytes are malformed. */
export function decodeMarketEvents(bytes: Uint8Array): readonly MarketEvent[] | undefined {
  if (bytes.length % MARKET_EVENT_BYTES !== 0) return undefined;
  const events: MarketEvent[] = [];
  for (let at = 0; at < bytes.length; at += MARKET_EVENT_BYTES) {
    const event = decodeEvent(new DataView(bytes.buffer, bytes.byteOffset + at, MARKET_EVENT_BYTES));
    if (event === undefined) return undefined;
    events.push(event);
  }
  return events;
}

export function encodeMarketEvent(event: MarketEvent): Uint8Array {
  const view = new DataView(new ArrayBuffer(MARKET_EVENT_BYTES));
  const put = (word: number, value: number): void => view.setUint32(4 * word, value, true);
  const putLong = (word: number, value: number): void => view.setBigInt64(4 * word, BigInt(value), true);
  view.setUint8(0, MARKET_EVENT_TYPES[event.type]);
  put(EVENT.market, event.market);
  if (event.type === "market") {
    view.setUint8(2, MARKET_STATES[event.state]);
    put(EVENT.base, event.base);
    put(EVENT.quote, event.quote);
    putLong(EVENT.lot, event.lot);
    putLong(EVENT.tickValue, event.tickValue);
    putLong(EVENT.auctionAtMs, event.auction?.atMs ?? 0);
    put(EVENT.batchMs, event.auction?.batchMs ?? 0);
    put(EVENT.isHalted, event.isHalted === true ? 1 : 0);
    return new Uint8Array(view.buffer);
  }
  put(EVENT.price, event.price);
  put(EVENT.size, event.size);
  if (event.type === "fill") {
    view.setUint8(1, EVENT_TAKERS[event.taker]);
    put(EVENT.buyer, event.buyer.subaccount);
    put(EVENT.seller, event.seller.subaccount);
    putLong(EVENT.buyerId, event.buyer.id);
    putLong(EVENT.sellerId, event.seller.id);
    putLong(EVENT.buyerFee, event.buyer.fee);
    putLong(EVENT.sellerFee, event.seller.fee);
    put(EVENT.buyerLeft, event.buyer.left);
    put(EVENT.sellerLeft, event.seller.left);
    return new Uint8Array(view.buffer);
  }
  view.setUint8(1, event.side === "sell" ? 1 : 0);
  put(EVENT.subaccount, event.subaccount);
  putLong(EVENT.id, event.id);
  if (event.type === "gone") view.setUint8(2, GONE_REASONS[event.why]);
  else {
    view.setUint8(2, event.isReduced === true ? 1 : 0);
    putLong(EVENT.place, event.place);
    putLong(EVENT.tillMs, event.tillMs);
  }
  return new Uint8Array(view.buffer);
}

function decodeEvent(view: DataView): MarketEvent | undefined {
  const get = (word: number): number => view.getUint32(4 * word, true);
  const getLong = (word: number): number => Number(view.getBigInt64(4 * word, true));
  const type = view.getUint8(0);
  const second = view.getUint8(1);
  const third = view.getUint8(2);
  const market = get(EVENT.market);
  if (type === MARKET_EVENT_TYPES.market) {
    const state = nameOf(MARKET_STATES, third);
    const terms = { base: get(EVENT.base), quote: get(EVENT.quote), lot: getLong(EVENT.lot), tickValue: getLong(EVENT.tickValue) };
    const atMs = getLong(EVENT.auctionAtMs);
    const auction = atMs === 0 ? {} : { auction: { batchMs: get(EVENT.batchMs), atMs } };
    return state && { type: "market", market, state, ...terms, ...auction, ...(get(EVENT.isHalted) === 0 ? {} : { isHalted: true }) };
  }
  const traded = { market, price: get(EVENT.price), size: get(EVENT.size) };
  if (type === MARKET_EVENT_TYPES.fill) {
    const taker = nameOf(EVENT_TAKERS, second);
    const party = (subaccount: number, id: number, fee: number, left: number): FillParty => ({
      subaccount: get(subaccount),
      id: getLong(id),
      fee: getLong(fee),
      left: get(left),
    });
    const buyer = party(EVENT.buyer, EVENT.buyerId, EVENT.buyerFee, EVENT.buyerLeft);
    const seller = party(EVENT.seller, EVENT.sellerId, EVENT.sellerFee, EVENT.sellerLeft);
    return taker && { type: "fill", ...traded, taker, buyer, seller };
  }
  const order = { ...traded, side: second === 1 ? "sell" : "buy", subaccount: get(EVENT.subaccount), id: getLong(EVENT.id) } as const;
  if (type === MARKET_EVENT_TYPES.rested) {
    const rested = { type: "rested", ...order, place: getLong(EVENT.place), tillMs: getLong(EVENT.tillMs) } as const;
    return third === 0 ? rested : { ...rested, isReduced: true };
  }
  const why = nameOf(GONE_REASONS, third);
  return type === MARKET_EVENT_TYPES.gone && why !== undefined ? { type: "gone", ...order, why } : undefined;
}

function nameOf<Name extends string>(table: Readonly<Record<Name, number>>, value: number): Name | undefined {
  return (Object.keys(table) as Name[]).find((name) => table[name] === value);
}
