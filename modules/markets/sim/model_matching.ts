/** What the orders of one market do when the last transaction of a block has run: rules X22 to X26, by full scans over all orders. Never moves money
 *  itself. Shares nothing with `ledger/`. */

import type { GoneReason } from "../../../types/markets/market_event.ts";
import type { MarketState, Side } from "../../../types/markets/markets.ts";
import type { ModelOrder } from "./model_records.ts";

/** What matching needs of the model. */
export interface MatchingGround {
  readonly state: MarketState;
  /** How far from its first price a taker may trade, in millionths (X25). */
  readonly bandPpm: bigint;
  /** Open ones of this market, in any order. */
  orders(): readonly ModelOrder[];
  /** As it stands now; undefined: it has ended. */
  order(name: string): ModelOrder | undefined;
  /** Why it should have ended before the block; undefined: it may trade. */
  dueFor(order: ModelOrder): GoneReason | undefined;
  readonly height: number;
  /** Gives it the next place in the queue, at this price. */
  rest(order: ModelOrder, price: bigint): void;
  trade(parties: Parties, terms: { readonly price: bigint; readonly size: bigint }): void;
  end(order: ModelOrder, why: GoneReason): void;
  /** Trades that there may still be. */
  readonly room: number;
  /** Resting orders among which a fillOrKill has to find its size now (X14). Hurried: among fewer, since others have looked in vain (X26). */
  readonly mayLookAt: { readonly count: number; readonly isHurried: boolean };
  /** A fillOrKill looked at so many and gets nothing. */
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

export function matchMarket(ground: MatchingGround): void {
  const fresh = ground.orders().filter((order) => !isResting(order));
  const makers = fresh.filter(isMaker).sort((left, right) => Number(right.size - left.size) || byChance(left, right, ground));
  for (const order of makers) enter(order, ground);
  const takers = fresh.filter((order) => !isMaker(order)).sort((left, right) => left.turn - right.turn);
  if (ground.state !== "open") {
    for (const order of takers) ground.end(order, "marketClosed");
    return;
  }
  const inTheMiddle = takers.filter(({ isSealed, mode }) => isSealed && mode !== "fillOrKill");
  meetInTheMiddle(inTheMiddle, ground);
  for (const { name } of takers) {
    const taker = ground.order(name);
    if (taker !== undefined) take(taker, ground);
  }
}

const isMaker = ({ mode }: ModelOrder): boolean => mode === "postOnly" || mode === "quote";

/** X17: what the owner has changed leaves its place, unless he has changed it back. */
const isResting = ({ resting, price, size }: ModelOrder): boolean => resting?.price === price && resting.size === size;

/** Who enters first among equally large orders changes with each height. */
function byChance(left: ModelOrder, right: ModelOrder, { height }: MatchingGround): number {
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

/** The resting orders that an order of this side meets, in the order in which it does. */
function queueFor(side: Side, ground: MatchingGround): readonly ModelOrder[] {
  const placeOf = ({ resting }: ModelOrder): number => resting?.place ?? 0;
  const higherFee = side === "buy" ? 1 : -1;
  const others = ground.orders().filter((order) => isResting(order) && order.side !== side);
  return others.sort((left, right) => higherFee * Number(left.price - right.price) || placeOf(left) - placeOf(right));
}

const reaches = (side: Side, limit: bigint, price: bigint): boolean => (side === "sell" ? price >= limit : price <= limit);

function enter(order: ModelOrder, ground: MatchingGround): void {
  const { side, mode, price } = order;
  if (ground.state === "cancelsOnly") return ground.end(order, "marketClosed");
  const [first] = queueFor(side, ground);
  if (first === undefined || !reaches(side, price, first.price)) return ground.rest(order, price);
  const beside = first.price + (side === "sell" ? 1n : -1n);
  if (mode === "quote" && beside > 0n && beside < PRICES_END) ground.rest(order, beside);
  else ground.end(order, "wouldTake");
}

/** X24 */
function meetInTheMiddle(takers: readonly ModelOrder[], ground: MatchingGround): void {
  const [ask] = queueFor("buy", ground);
  const [bid] = queueFor("sell", ground);
  if (ask === undefined || bid === undefined || ask.price - bid.price < 2n) return;
  const price = (ask.price + bid.price) / 2n;
  const willing = takers.filter(({ side, price: limit }) => reaches(side, limit, price)).map(({ name }) => name);
  const next = (side: Side): ModelOrder | undefined => willing.map((name) => ground.order(name)).find((order) => order?.side === side);
  for (;;) {
    const [buyer, seller] = [next("buy"), next("sell")];
    if (buyer === undefined || seller === undefined) return;
    if (buyer.owner === seller.owner) ground.end(buyer.turn < seller.turn ? buyer : seller, "sameOwner");
    else if (ground.room === 0) return;
    else ground.trade({ buyer, seller, taker: "both" }, { price, size: least(buyer.size, seller.size) });
  }
}

/** X22, X23, X25, X26 */
function take(given: ModelOrder, ground: MatchingGround): void {
  const { name, side, mode } = given;
  const [first] = queueFor(side, ground);
  const bound = first === undefined ? 0n : boundFrom(side, first.price, ground);
  if (mode === "fillOrKill") {
    const why = whyNotAll(given, bound, ground);
    if (why !== undefined) return ground.end(given, why);
  }
  for (let taker = ground.order(name); taker !== undefined; taker = ground.order(name)) {
    const [met] = queueFor(side, ground);
    if (met === undefined || !reaches(side, taker.price, met.price)) {
      if (mode === "limit") ground.rest(taker, taker.price);
      else ground.end(taker, "unfilled");
      return;
    }
    if (!reaches(side, bound, met.price)) return ground.end(taker, "band");
    const due = ground.dueFor(met);
    if (due !== undefined) ground.end(met, due);
    else if (met.owner === taker.owner) ground.end(met, "sameOwner");
    else if (ground.room === 0) return ground.end(taker, "room");
    else {
      const [buyer, seller] = side === "buy" ? [taker, met] : [met, taker];
      ground.trade({ buyer, seller, taker: side }, { price: met.price, size: least(taker.size, met.size) });
    }
  }
}

/** The last price at which a taker trades whose first price is this one. */
function boundFrom(side: Side, first: bigint, { bandPpm }: MatchingGround): bigint {
  if (side === "buy") return (first * (MILLION + bandPpm)) / MILLION;
  return (first * (MILLION - bandPpm) + MILLION - 1n) / MILLION;
}

/** Why an order for all or nothing gets nothing; undefined: it gets all. */
function whyNotAll(taker: ModelOrder, bound: bigint, ground: MatchingGround): "unfilled" | "room" | undefined {
  const isMet = ({ price }: ModelOrder): boolean => reaches(taker.side, taker.price, price) && reaches(taker.side, bound, price);
  const { count, isHurried } = ground.mayLookAt;
  const met = queueFor(taker.side, ground).filter(isMet).slice(0, count);
  let missing = taker.size;
  let trades = 0;
  let looks = 0;
  while (missing > 0n && looks < met.length) {
    const order = met[looks++] as ModelOrder;
    if (order.owner === taker.owner || ground.dueFor(order) !== undefined) continue;
    missing -= order.size;
    trades += 1;
  }
  if (missing <= 0n && trades <= ground.room) return undefined;
  ground.noteVainLooks(looks);
  return missing <= 0n || (isHurried && looks === count) ? "room" : "unfilled";
}

const least = (left: bigint, right: bigint): bigint => (left < right ? left : right);
