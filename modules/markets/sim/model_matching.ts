/** Matches the orders of one market after a block's last transaction, by rules X22 to X26 and full scans. It moves no money itself, and
 *  shares no code with `state/`. */

import type { GoneReason } from "../../../types/markets/market_event.ts";
import type { MarketState, Side } from "../../../types/markets/markets.ts";
import type { ModelOrder } from "./model_records.ts";

/** What matching needs of the model. */
export interface MatchingContext {
  readonly state: MarketState;
  /** How far from its first price a taker may trade, in millionths (X25). */
  readonly bandPpm: bigint;
  /** The market's open orders, in any order. */
  orders(): readonly ModelOrder[];
  /** The order's current state, or undefined if it has ended. */
  order(name: string): ModelOrder | undefined;
  /** Why the order should have ended before this block, or undefined if it may trade. */
  dueFor(order: ModelOrder): GoneReason | undefined;
  readonly height: number;
  /** Puts the order at the end of the queue at this price. */
  rest(order: ModelOrder, price: bigint): void;
  trade(parties: Parties, terms: { readonly price: bigint; readonly size: bigint }): void;
  end(order: ModelOrder, why: GoneReason): void;
  /** The number of trades still allowed. */
  readonly room: number;
  /** The number of resting orders that a fillOrKill may scan (X14). `isHurried` means that earlier failed scans have lowered it (X26). */
  readonly mayLookAt: { readonly count: number; readonly isHurried: boolean };
  /** Records that a fillOrKill scanned this many orders and was not filled. */
  noteVainLooks(count: number): void;
}

export interface Parties {
  readonly buyer: ModelOrder;
  readonly seller: ModelOrder;
  readonly taker: Side | "both";
}

const MILLION = 1_000_000n;
const PRICES_END = 2n ** 30n;
const WORD = 2n ** 32n;

export function matchMarket(context: MatchingContext): void {
  const fresh = context.orders().filter((order) => !isResting(order));
  const makers = fresh.filter(isMaker).sort((left, right) => Number(right.size - left.size) || byChance(left, right, context));
  for (const order of makers) enter(order, context);
  const takers = fresh.filter((order) => !isMaker(order)).sort((left, right) => left.turn - right.turn);
  if (context.state !== "open") {
    for (const order of takers) context.end(order, "marketClosed");
    return;
  }
  const inTheMiddle = takers.filter(({ isSealed, mode }) => isSealed && mode !== "fillOrKill");
  meetInTheMiddle(inTheMiddle, context);
  for (const { name } of takers) {
    const taker = context.order(name);
    if (taker !== undefined) take(taker, context);
  }
}

const isMaker = ({ mode }: ModelOrder): boolean => mode === "postOnly" || mode === "quote";

/** X17: an order that its owner has modified loses its queue position, unless it was changed back. */
const isResting = ({ resting, price, size }: ModelOrder): boolean => resting?.price === price && resting.size === size;

/** Breaks ties among equally large orders, differently at each height. */
function byChance(left: ModelOrder, right: ModelOrder, { height }: MatchingContext): number {
  const numberOf = ({ subaccountSlot }: ModelOrder): number => fmix32(BigInt(subaccountSlot) ^ ((BigInt(height) * 0x9e37_79b1n) % WORD));
  return numberOf(left) - numberOf(right) || left.slot - right.slot;
}

/** The finalizer of MurmurHash3. */
function fmix32(word: bigint): number {
  let mixed = word ^ (word >> 16n);
  mixed = (mixed * 0x85eb_ca6bn) % WORD;
  mixed ^= mixed >> 13n;
  mixed = (mixed * 0xc2b2_ae35n) % WORD;
  return Number(mixed ^ (mixed >> 16n));
}

/** The resting orders that an order of this side would match, in priority order. */
function queueFor(side: Side, context: MatchingContext): readonly ModelOrder[] {
  const placeOf = ({ resting }: ModelOrder): number => resting?.place ?? 0;
  const higherFee = side === "buy" ? 1 : -1;
  const others = context.orders().filter((order) => isResting(order) && order.side !== side);
  return others.sort((left, right) => higherFee * Number(left.price - right.price) || placeOf(left) - placeOf(right));
}

const reaches = (side: Side, limit: bigint, price: bigint): boolean => (side === "sell" ? price >= limit : price <= limit);

function enter(order: ModelOrder, context: MatchingContext): void {
  const { side, mode, price } = order;
  if (context.state === "cancelsOnly") return context.end(order, "marketClosed");
  const [first] = queueFor(side, context);
  if (first === undefined || !reaches(side, price, first.price)) return context.rest(order, price);
  const beside = first.price + (side === "sell" ? 1n : -1n);
  if (mode === "quote" && beside > 0n && beside < PRICES_END) context.rest(order, beside);
  else context.end(order, "wouldTake");
}

/** X24 */
function meetInTheMiddle(takers: readonly ModelOrder[], context: MatchingContext): void {
  const [ask] = queueFor("buy", context);
  const [bid] = queueFor("sell", context);
  if (ask === undefined || bid === undefined || ask.price - bid.price < 2n) return;
  const price = (ask.price + bid.price) / 2n;
  const willing = takers.filter(({ side, price: limit }) => reaches(side, limit, price)).map(({ name }) => name);
  const next = (side: Side): ModelOrder | undefined => willing.map((name) => context.order(name)).find((order) => order?.side === side);
  for (;;) {
    const [buyer, seller] = [next("buy"), next("sell")];
    if (buyer === undefined || seller === undefined) return;
    if (buyer.owner === seller.owner) context.end(buyer.turn < seller.turn ? buyer : seller, "sameOwner");
    else if (context.room === 0) return;
    else context.trade({ buyer, seller, taker: "both" }, { price, size: least(buyer.size, seller.size) });
  }
}

/** X22, X23, X25, X26 */
function take(given: ModelOrder, context: MatchingContext): void {
  const { name, side, mode } = given;
  const [first] = queueFor(side, context);
  const bound = first === undefined ? 0n : boundFrom(side, first.price, context);
  if (mode === "fillOrKill") {
    const why = whyNotAll(given, bound, context);
    if (why !== undefined) return context.end(given, why);
  }
  for (let taker = context.order(name); taker !== undefined; taker = context.order(name)) {
    const [met] = queueFor(side, context);
    if (met === undefined || !reaches(side, taker.price, met.price)) {
      if (mode === "limit") context.rest(taker, taker.price);
      else context.end(taker, "unfilled");
      return;
    }
    if (!reaches(side, bound, met.price)) return context.end(taker, "band");
    const due = context.dueFor(met);
    if (due !== undefined) context.end(met, due);
    else if (met.owner === taker.owner) context.end(met, "sameOwner");
    else if (context.room === 0) return context.end(taker, "room");
    else {
      const [buyer, seller] = side === "buy" ? [taker, met] : [met, taker];
      context.trade({ buyer, seller, taker: side }, { price: met.price, size: least(taker.size, met.size) });
    }
  }
}

/** The worst price at which a taker may trade, given its first price. */
function boundFrom(side: Side, first: bigint, { bandPpm }: MatchingContext): bigint {
  if (side === "buy") return (first * (MILLION + bandPpm)) / MILLION;
  return (first * (MILLION - bandPpm) + MILLION - 1n) / MILLION;
}

/** Why a fillOrKill order gets nothing, or undefined if it is filled completely. */
function whyNotAll(taker: ModelOrder, bound: bigint, context: MatchingContext): "unfilled" | "room" | undefined {
  const isMet = ({ price }: ModelOrder): boolean => reaches(taker.side, taker.price, price) && reaches(taker.side, bound, price);
  const { count, isHurried } = context.mayLookAt;
  const met = queueFor(taker.side, context).filter(isMet).slice(0, count);
  let missing = taker.size;
  let trades = 0;
  let looks = 0;
  while (missing > 0n && looks < met.length) {
    const order = met[looks++] as ModelOrder;
    if (order.owner === taker.owner || context.dueFor(order) !== undefined) continue;
    missing -= order.size;
    trades += 1;
  }
  if (missing <= 0n && trades <= context.room) return undefined;
  context.noteVainLooks(looks);
  return missing <= 0n || (isHurried && looks === count) ? "room" : "unfilled";
}

const least = (left: bigint, right: bigint): bigint => (left < right ? left : right);
