/** X71: finds the one price of an auction. It cancels the orders that it reaches and that could not trade, so that they add no volume.
 *  Its work grows with the orders that would trade, and not with the book. */

import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { TIGHTENING_CANCELS, useCancels } from "../earlier/cancel_budget.ts";
import { TIGHTENING_HALVINGS_MAX } from "../limits.ts";
import { orderWorkOf } from "./auction_work.ts";
import { ORDER, ORDER_FLAG_TIGHTENED } from "./market_layout.ts";
import { isWithin, type MarketStep } from "./market_step.ts";
import type { WhyExcluded } from "./own_closes.ts";
import { ORDER_FLAGS } from "./service.ts";

/** Prices that have the same surplus. It is empty if `from` is above `to`. */
interface Range {
  readonly from: number;
  readonly to: number;
  readonly surplus: number;
}

/** Returns 0 if nothing can trade within the band, and undefined if the block has no capacity to cancel all that cannot trade (X132). */
export function findAuctionPrice(step: MarketStep, whyExcluded: WhyExcluded): number | undefined {
  const { low, high, reference } = step.band;
  const buys = new Walk(step, false, whyExcluded);
  const sells = new Walk(step, true, whyExcluded);
  let volume = 0;
  let from = 0;
  let to = 0;
  while (buys.limit !== 0 && sells.limit !== 0 && Math.min(buys.limit, high) >= Math.max(sells.limit, low)) {
    const size = Math.min(buys.left, sells.left);
    volume += size;
    from = Math.max(sells.limit, low);
    to = Math.min(buys.limit, high);
    buys.use(size);
    sells.use(size);
  }
  step.capacity.work -= Math.ceil(orderWorkOf(step.state, step.market) * (buys.orders + sells.orders)) + buys.weight + sells.weight;
  if (buys.isCutShort || sells.isCutShort) return undefined;
  if (volume === 0) return 0;
  // X258: orders that may fail at their trade must not set a price for the others.
  if (buys.hasUnchecked || sells.hasUnchecked) return Math.max(reference, low);
  if (step.state.changes.prepaidRemovals && step.clearing?.isNearCap?.(step.market, volume) === true) return reference;
  // Every price in `from` to `to` has that volume. The surplus is 0 between the best orders that are left, and grows towards each side.
  const ranges = [{ from: Math.max(from, buys.limit + 1), to: sells.limit === 0 ? to : Math.min(to, sells.limit - 1), surplus: 0 }];
  if (buys.limit >= from) {
    const edge = Math.min(buys.limit, to);
    const { lots, next } = depthTo(step, false, edge);
    ranges.push({ from: Math.max(from, next + 1), to: edge, surplus: lots - volume });
  }
  if (sells.limit !== 0 && sells.limit <= to) {
    const edge = Math.max(sells.limit, from);
    const { lots, next } = depthTo(step, true, edge);
    ranges.push({ from: edge, to: next === 0 ? to : Math.min(to, next - 1), surplus: lots - volume });
  }
  return bestOf(ranges, reference);
}

/** Without a reference, which is then 0, the nearest price is the lowest. */
function bestOf(ranges: readonly Range[], reference: number): number {
  const nearest = ranges
    .filter(({ from, to }) => from <= to)
    .map(({ from, to, surplus }) => ({ surplus, price: Math.min(Math.max(reference, from), to) }));
  const distance = (price: number): number => Math.abs(price - reference);
  nearest.sort((left, right) => left.surplus - right.surplus || distance(left.price) - distance(right.price) || left.price - right.price);
  return nearest[0]?.price ?? 0;
}

/** The lots of a side whose limits allow `edge`, and the next worse price; 0 if there is none. */
function depthTo({ book, market }: MarketStep, isSell: boolean, edge: number): { readonly lots: number; readonly next: number } {
  let lots = 0;
  let next = book.best(market, isSell);
  for (; next !== 0 && (isSell ? next <= edge : next >= edge); next = book.worse(market, isSell, next)) {
    lots += book.totalAt(market, isSell, next).size;
  }
  return { lots, next };
}

/** X71, step 1: walks one side of the book by priority, and stops only at orders that pass the screening. */
class Walk {
  /** Of the present order: its limit, 0 at the end of the side, and the lots that are not paired yet. */
  limit = 0;
  left = 0;
  /** Whether the walk has stopped early, because the cancel budget was used up. */
  isCutShort = false;
  /** X141: the number of orders that the walk has used up. */
  orders = 0;
  /** X144: the sum of (weight − 1) over the walk's calls to the clearing. */
  weight = 0;
  /** X144: whether an order has passed without a check of its margin. */
  hasUnchecked = false;
  readonly #step: MarketStep;
  readonly #isSell: boolean;
  readonly #whyExcluded: WhyExcluded;
  /** By subaccount, the lots of its orders so far, where a clearing or a listener needs them. */
  readonly #lots = new Map<number, number>();
  #order = 0;
  /** The first order of the present price, at which its ring closes. 0 if it must be looked up. */
  #levelStart = 0;

  constructor(step: MarketStep, isSell: boolean, whyExcluded: WhyExcluded) {
    const { book, market } = step;
    this.#step = step;
    this.#isSell = isSell;
    this.#whyExcluded = whyExcluded;
    const best = book.best(market, isSell);
    this.#arriveAt(best === 0 ? 0 : book.first(market, isSell, best));
  }

  use(size: number): void {
    this.left -= size;
    if (this.left !== 0) return;
    this.orders++;
    this.#arriveAt(this.#after(this.#order));
  }

  #arriveAt(first: number): void {
    const step = this.#step;
    const { prepaidRemovals } = step.state.changes;
    let order = first;
    while (order !== 0) {
      const weightBefore = this.weight;
      const reason = this.#whyExcluded(order) ?? this.#screen(order);
      if (reason === undefined) break;
      const failing = order;
      const isAboutPrice = reason === GONE_REASONS.money || reason === GONE_REASONS.lossLimit;
      const mayTighten = isAboutPrice && (step.flagsOf(order) & (ORDER_FLAGS.reduceOnly | ORDER_FLAG_TIGHTENED)) === ORDER_FLAGS.reduceOnly;
      this.isCutShort = step.capacity.cancelsLeft === 0;
      order = this.isCutShort ? 0 : this.#after(failing);
      if (this.isCutShort) break;
      this.#levelStart = 0;
      if (!mayTighten || !this.#tighten(failing)) step.cancel(failing, reason);
      else if (order === 0 || !isWithin(this.#isSell, step.priceOf(failing), step.priceOf(order))) order = failing;
      if (prepaidRemovals) {
        // X250: its weight belongs to its removal, or it would crowd out the orders of other large accounts.
        step.capacity.useRemoval(this.weight - weightBefore);
        this.weight = weightBefore;
      } else useCancels(step.capacity, mayTighten ? TIGHTENING_CANCELS : 1);
    }
    this.#order = order;
    this.limit = order === 0 ? 0 : step.priceOf(order);
    this.left = order === 0 ? 0 : step.sizeOf(order);
  }

  #after(order: number): number {
    const { book, market } = this.#step;
    const price = this.#step.priceOf(order);
    const behind = book.behind(order);
    this.#levelStart ||= book.first(market, this.#isSell, price);
    if (behind !== this.#levelStart) return behind;
    this.#levelStart = 0;
    const worse = book.worse(market, this.#isSell, price);
    return worse === 0 ? 0 : book.first(market, this.#isSell, worse);
  }

  /** X35, X120: if this order trades, the subaccount's earlier ones trade too, and all at its limit or better. A reduce-only order is reduced to
   *  what is covered. Returns why the order cannot trade at its limit, if it cannot. */
  #screen(order: number): number | undefined {
    const step = this.#step;
    if (step.clearing === undefined && !step.listener.isOn) return undefined;
    const { orders } = step.state;
    const subaccount = orders.records.get(order, ORDER.subaccount);
    const flags = step.flagsOf(order);
    const price = step.priceOf(order);
    const size = step.sizeOf(order);
    const limit = step.band.clamp(this.#isSell, price);
    // X250: it adds no volume. While an index is stale, screening such orders would empty the book.
    if (step.state.changes.prepaidRemovals && !this.#isCrossing(price)) return undefined;
    const isTooHeavy = this.#isTooHeavy(subaccount);
    if (isTooHeavy && !step.state.changes.prepaidRemovals) return this.#isCrossing(price) ? GONE_REASONS.room : undefined;
    this.hasUnchecked ||= isTooHeavy;
    const covered = step.clearing === undefined || isTooHeavy ? size : this.#coveredAt(order, limit);
    if (covered < size && (covered <= 0 || (flags & (ORDER_FLAGS.reduceOnly | ORDER_FLAGS.forced)) === 0)) return GONE_REASONS.money;
    if (!this.#isAllowedAt(order, limit, covered)) return GONE_REASONS.lossLimit;
    if (covered < size) {
      orders.replace(order, { price, size: covered, reserveChange: 0 });
      step.book.reduce(order, size - covered);
    }
    this.#lots.set(subaccount, (this.#lots.get(subaccount) ?? 0) + covered);
    return undefined;
  }

  /** X144: each side has a quarter of the weight. Revision 1 has another quarter for each account's first order. */
  #isTooHeavy(subaccount: number): boolean {
    const { limits, changes } = this.#step.state;
    if (4 * this.weight < limits.auctionWeightMax || !changes.boundedTrading || this.#extraWeightOf(subaccount) === 0) return false;
    return changes.prepaidRemovals || 2 * this.weight >= limits.auctionWeightMax || this.#lots.has(subaccount);
  }

  #isCrossing(limit: number): boolean {
    const other = this.#step.book.best(this.#step.market, !this.#isSell);
    return other !== 0 && isWithin(this.#isSell, other, limit);
  }

  #extraWeightOf(subaccount: number): number {
    return (this.#step.clearing?.weightOf?.(subaccount) ?? 1) - 1;
  }

  /** X71: a reduce-only order that is not covered at its limit rests again at the furthest price from the reference at which it is. So a
   *  stop with a wide limit still closes its position, and moves no price without risk. Returns false if there is no such price. */
  #tighten(order: number): boolean {
    const step = this.#step;
    const { reference } = step.band;
    const limit = step.band.clamp(this.#isSell, step.priceOf(order));
    if (reference === 0) return false;
    if (!isWithin(this.#isSell, reference, limit) || !this.#mayTradeAt(order, reference)) return false;
    let price = reference;
    let failing = limit;
    const { prepaidRemovals } = step.state.changes;
    for (
      let left = prepaidRemovals ? TIGHTENING_HALVINGS_MAX : Number.POSITIVE_INFINITY;
      left > 0 && Math.abs(price - failing) > 1;
      left--
    ) {
      const middle = Math.floor((price + failing) / 2);
      if (this.#mayTradeAt(order, middle)) price = middle;
      else failing = middle;
    }
    const size = step.sizeOf(order);
    step.book.remove(order, size);
    step.state.orders.replace(order, { price, size, reserveChange: 0 });
    if (prepaidRemovals) step.state.orders.records.set(order, ORDER.flags, step.flagsOf(order) | ORDER_FLAG_TIGHTENED);
    step.rest(order);
    return true;
  }

  #mayTradeAt(order: number, price: number): boolean {
    const covered = this.#coveredAt(order, price);
    return covered > 0 && this.#isAllowedAt(order, price, covered);
  }

  #isAllowedAt(order: number, price: number, lots: number): boolean {
    const { listener, state } = this.#step;
    const { records } = state.orders;
    return listener.allowsOrder(records.table, order, { price, size: lots + (this.#lots.get(records.get(order, ORDER.subaccount)) ?? 0) });
  }

  /** The lots of a contract order that may trade at this price, behind the subaccount's earlier ones. At most 0 if there are none. */
  #coveredAt(order: number, price: number): number {
    const step = this.#step;
    const subaccount = step.state.orders.records.get(order, ORDER.subaccount);
    const size = step.sizeOf(order);
    const earlier = this.#lots.get(subaccount) ?? 0;
    this.weight += this.#extraWeightOf(subaccount);
    return Math.min(size, (step.clearing?.covered(subaccount, step.market, step.flagsOf(order), price, earlier + size) ?? 0) - earlier);
  }
}
