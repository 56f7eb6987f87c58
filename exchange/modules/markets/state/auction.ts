/** X71: the step of a market that trades in auctions. New orders only rest, so its book may be crossed. When the auction is due, all that
 *  can trade does so at one price. */

import { ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { findAuctionPrice } from "./auction_price.ts";
import { auctionWorkOf } from "./auction_work.ts";
import { sortInOrderOfEntry } from "./entry_order.ts";
import { LargeExits } from "./large_exits.ts";
import { MARKET, ORDER } from "./market_layout.ts";
import type { MarketStep } from "./market_step.ts";
import { exclusionsOf, type WhyExcluded } from "./own_closes.ts";
import { tradeOrRemove, useRemoval } from "./removals.ts";
import { addSent } from "./sent_orders.ts";
import { ORDER_FLAGS, type SendOrder } from "./service.ts";
import type { NewOrders } from "./trading.ts";

export class MarketAuction {
  readonly #step: MarketStep;
  /** By market, the slots of the `immediateOrCancel` orders that wait. A slot may hold another order by now, so the record counts. */
  readonly #waiting = new Map<number, Set<number>>();
  /** The trades that need no capacity: one for each order that has entered in this step. */
  #freeTradesLeft = 0;
  /** Whether X318 and X319 hold in the running auction. */
  #protectsExits = false;

  constructor(step: MarketStep) {
    this.#step = step;
  }

  /** Call for each order that rests in a market in auction, also when its book is rebuilt. */
  note(order: number, market: number): void {
    if ((this.#step.flagsOf(order) & ORDER_OPTIONS.immediateOrCancel) === 0) return;
    this.#waiting.set(market, (this.#waiting.get(market) ?? new Set<number>()).add(order));
  }

  /** `isTrading` false: no auction runs, even if it is due. `reserved`: what the block has been charged for finding its price. */
  run(newOrders: NewOrders, { isTrading, reserved }: { readonly isTrading: boolean; readonly reserved: number }): void {
    const step = this.#step;
    const { market, clearing, timeMs } = step;
    const { markets } = step.state;
    const state = markets.get(market, MARKET.state);
    this.#freeTradesLeft = 0;
    if (state === MARKET_STATES.open && isTrading) {
      clearing?.forcedOrders(market, this.#sender(ORDER_FLAGS.forced));
      clearing?.triggeredOrders(market, this.#sender(ORDER_FLAGS.triggered));
    }
    this.#collect(newOrders, state);
    if (state !== MARKET_STATES.open || !isTrading || markets.getInteger(market, MARKET.auctionAtMs) > timeMs) return;
    // X82: all orders of a spot market lie within its band, so only the reference matters here.
    if (clearing === undefined) step.band.load(step.state, market, timeMs);
    // X141: it is still due in the next block, which reserves its work.
    if (reserved === 0 && auctionWorkOf(step.state, market) > Math.max(0, step.capacity.work)) return;
    const workBefore = step.capacity.work;
    const whyExcluded = exclusionsOf(step, this.#waitingOrders());
    const price = findAuctionPrice(step, whyExcluded);
    step.capacity.work = Math.min(workBefore, step.capacity.work + reserved);
    this.#protectsExits = step.state.changes.exitsNearMark && step.clearing?.isPerpetual?.(market) === true;
    // X132: an auction that runs out of capacity is still due in the next block.
    if (price === undefined) return this.#runOut(whyExcluded);
    if (price !== 0 && !this.#tradeAt(price, whyExcluded)) return this.#runOut(whyExcluded);
    if (!this.#endLeftovers()) return;
    const batchMs = markets.get(market, MARKET.batchMs);
    if (batchMs !== 0) return markets.setInteger(market, MARKET.auctionAtMs, timeMs + batchMs);
    if (step.isCrossed()) return;
    markets.setInteger(market, MARKET.auctionAtMs, 0);
    step.log.market(market, markets.table);
  }

  #runOut(whyExcluded: WhyExcluded): void {
    if (this.#protectsExits) new LargeExits(this.#step, whyExcluded).trade();
  }

  /** X22: takers enter among the makers, so the order of the block gives no priority. */
  #collect({ makers, sealed, unencrypted }: NewOrders, state: number): void {
    const step = this.#step;
    const takers = [...sealed.items.subarray(0, sealed.count), ...unencrypted.items.subarray(0, unencrypted.count)];
    if (state === MARKET_STATES.open && takers.length > 0) {
      for (const order of takers) {
        if ((step.flagsOf(order) & ORDER_OPTIONS.fillOrKill) !== 0) step.drop(order, GONE_REASONS.unfilled);
        else makers.push(order);
      }
      sortInOrderOfEntry(makers, { records: step.state.orders.records, height: step.height });
    }
    for (let index = 0; index < makers.count; index++) {
      const order = makers.items[index] as number;
      if (state === MARKET_STATES.cancelsOnly) step.drop(order, GONE_REASONS.marketClosed);
      else this.enter(order);
    }
    if (state !== MARKET_STATES.open) for (const order of takers) step.drop(order, GONE_REASONS.marketClosed);
  }

  /** Lets a new order rest until the auction. */
  enter(order: number): void {
    this.#step.rest(order);
    this.note(order, this.#step.market);
    this.#freeTradesLeft++;
  }

  #sender(origin: number): SendOrder {
    return (subaccount, flags, limit, size, id, replacedId) => {
      this.enter(addSent(this.#step, { subaccount, flags: flags | origin, limit, size, id, replacedId }));
      return 0;
    };
  }

  /** Returns false if a trade found no capacity. */
  #tradeAt(found: number, whyExcluded: WhyExcluded): boolean {
    const step = this.#step;
    const { book, market } = step;
    step.capacity.marketTrades = step.state.limits.auctionTradesMax;
    let lastBuyer = 0;
    let lastSeller = 0;
    let refusal = 0;
    let hasCapacity = true;
    step.listener.isAuctionFirm = true;
    for (;;) {
      const bid = book.best(market, false);
      const ask = book.best(market, true);
      const price = ask === 0 ? 0 : this.#priceBetween({ bid, ask }, found);
      if (price === 0) break;
      step.listener.isAuctionFirm &&= price === found;
      if (!step.hasFreeTrades || step.capacity.work <= 0) this.#freeTradesLeft = 0;
      hasCapacity = this.#freeTradesLeft > 0 || step.capacity.tradesLeft > 0;
      if (!hasCapacity) break;
      const buyer = book.first(market, false, bid);
      const seller = book.first(market, true, ask);
      // Once a clearing has cancelled an order, trading goes beyond the orders that the search for the price has seen.
      const hasIneligible =
        step.clearing !== undefined && (this.#endFor(buyer, whyExcluded(buyer)) || this.#endFor(seller, whyExcluded(seller)));
      refusal = hasIneligible ? 1 : tradeOrRemove(step, { buyer, seller, price, taker: "auction" }, refusal);
      if (refusal !== 0) {
        step.listener.isAuctionFirm = false;
        hasCapacity = useRemoval(step, refusal);
        if (hasCapacity) continue;
        break;
      }
      lastBuyer = buyer;
      lastSeller = seller;
      if (this.#freeTradesLeft > 0) {
        this.#freeTradesLeft--;
        step.capacity.useWorkOfTrades(1);
        step.capacity.freeWeight -= step.weight - 1;
      } else step.capacity.useTrades(step.weight);
    }
    for (const order of [lastBuyer, lastSeller]) {
      if (order !== 0 && (step.flagsOf(order) & ORDER_OPTIONS.immediateOrCancel) === 0) step.endIfDust(order);
    }
    return hasCapacity;
  }

  /** 0 if the best orders do not trade. X258: orders that have set the price and then failed must not keep the others apart. */
  #priceBetween({ bid, ask }: Readonly<Record<"bid" | "ask", number>>, found: number): number {
    if (ask <= found && found <= bid && !this.#isAgainstExit({ bid, ask }, found)) return found;
    const { clearing, state, band } = this.#step;
    if (clearing === undefined || !state.changes.prepaidRemovals) return 0;
    return Math.max(ask, band.low) > Math.min(bid, band.high) ? 0 : Math.min(Math.max(band.reference, ask), bid);
  }

  /** X318: whether the price is worse than the mark for a reduce-only order that is next. One small order can set such a price. */
  #isAgainstExit({ bid, ask }: Readonly<Record<"bid" | "ask", number>>, found: number): boolean {
    if (!this.#protectsExits) return false;
    const { book, market, band } = this.#step;
    const isSell = found < band.reference;
    return (this.#step.flagsOf(book.first(market, isSell, isSell ? ask : bid)) & ORDER_FLAGS.reduceOnly) !== 0;
  }

  #endFor(order: number, reason: number | undefined): boolean {
    if (reason !== undefined) this.#step.cancel(order, reason);
    return reason !== undefined;
  }

  *#waitingOrders(): Generator<number> {
    const step = this.#step;
    const { records } = step.state.orders;
    for (const order of this.#waiting.get(step.market) ?? []) {
      const isOurs = order < records.table.count && step.isResting(order) && records.get(order, ORDER.market) === step.market;
      if (isOurs && (step.flagsOf(order) & ORDER_OPTIONS.immediateOrCancel) !== 0) yield order;
    }
  }

  /** Ends the orders that were for one auction, and those that cross beyond the band, which would keep the book crossed. Returns
   *  false if some have to wait. */
  #endLeftovers(): boolean {
    const step = this.#step;
    const { book, market, band } = step;
    for (const order of Uint32Array.from(this.#waitingOrders()).sort()) {
      if (!step.capacity.useRemoval()) return false;
      step.cancel(order, GONE_REASONS.unfilled);
    }
    this.#waiting.delete(market);
    while (step.isCrossed()) {
      const bid = book.best(market, false);
      const ask = book.best(market, true);
      if (ask <= band.high && bid >= band.low) break;
      if (!step.capacity.useRemoval()) return false;
      step.cancel(ask > band.high ? book.first(market, false, bid) : book.first(market, true, ask), GONE_REASONS.band);
    }
    return true;
  }
}
