/** X319: when a perpetual's auction runs out of trades or removals, its large exits still trade with large orders near the mark. */

import { AUCTION_ORDER_WORK, CONTRACT_TRADE_WORK, LARGE_EXIT_PERCENT, LARGE_EXIT_UNITS } from "../limits.ts";
import { ORDER } from "./market_layout.ts";
import { isWithin, type MarketStep } from "./market_step.ts";
import type { WhyExcluded } from "./own_closes.ts";
import { ORDER_FLAGS } from "./service.ts";

export class LargeExits {
  readonly #step: MarketStep;
  readonly #whyExcluded: WhyExcluded;
  /** The subaccounts that have failed, so that a wall has its account valued only once. */
  readonly #failed = new Set<number>();
  /** What is left of the work that the block keeps for forced trades (X74). */
  #work: number;

  constructor(step: MarketStep, whyExcluded: WhyExcluded) {
    this.#step = step;
    this.#whyExcluded = whyExcluded;
    this.#work = CONTRACT_TRADE_WORK * step.capacity.forcedTrades;
  }

  trade(): void {
    if (this.#work <= 0) return;
    this.#step.listener.isAuctionFirm = false;
    this.#tradeSide(true);
    this.#failed.clear();
    this.#tradeSide(false);
    this.#step.capacity.forcedTrades = Math.max(0, Math.floor(this.#work / CONTRACT_TRADE_WORK));
  }

  #tradeSide(isSell: boolean): void {
    const step = this.#step;
    const exits = this.#largeOrders(isSell).filter((order) => (step.flagsOf(order) & ORDER_FLAGS.reduceOnly) !== 0);
    const others = exits.length === 0 ? [] : this.#largeOrders(!isSell);
    while (this.#work > 0) {
      const exit = exits.at(-1);
      const other = others.at(-1);
      if (exit === undefined || other === undefined) return;
      if (!step.isResting(exit)) exits.pop();
      else if (!step.isResting(other)) others.pop();
      else {
        const buyer = isSell ? other : exit;
        const seller = isSell ? exit : other;
        if (step.priceOf(buyer) < step.priceOf(seller)) return;
        const price = Math.min(Math.max(step.band.reference, step.priceOf(seller)), step.priceOf(buyer));
        if (!this.#mayTrade(other, price)) others.pop();
        else if (!this.#mayTrade(exit, price)) exits.pop();
        else this.#tradePair(buyer, seller, price);
      }
    }
  }

  #tradePair(buyer: number, seller: number, price: number): void {
    const step = this.#step;
    const owners = [buyer, seller].map((order) => ({ order, subaccount: this.#subaccountOf(order) }));
    const hasTraded = step.trade({ buyer, seller, price, taker: "auction" });
    this.#work -= step.capacity.tradeWork * step.weight;
    for (const { order, subaccount } of owners) {
      if (!hasTraded && !step.isResting(order)) this.#failed.add(subaccount);
      if ((step.flagsOf(order) & ORDER_FLAGS.immediateOrCancel) === 0) step.endIfDust(order);
    }
  }

  /** Those that cross the other side and allow a price near the mark. The best is last. */
  #largeOrders(isSell: boolean): number[] {
    const step = this.#step;
    const { book, market, band } = step;
    if (!step.isCrossed()) return [];
    const distance = Math.floor((band.reference * LARGE_EXIT_PERCENT) / 100);
    const opposite = book.best(market, !isSell);
    const edge = isSell
      ? Math.min(opposite, band.high, band.reference + distance)
      : Math.max(opposite, band.low, band.reference - distance);
    const orders: number[] = [];
    let limit = book.best(market, isSell);
    for (; limit !== 0 && isWithin(isSell, edge, limit) && this.#work > 0; limit = book.worse(market, isSell, limit)) {
      const first = book.first(market, isSell, limit);
      let order = first;
      do {
        this.#work -= AUCTION_ORDER_WORK.spot;
        if (this.#isLarge(step.sizeOf(order))) orders.push(order);
        order = book.behind(order);
      } while (order !== first && this.#work > 0);
    }
    return orders.reverse();
  }

  /** Whether a large part of the order is covered at this price. One that fails stays for the auction, since removing it is more work. */
  #mayTrade(order: number, price: number): boolean {
    const step = this.#step;
    const { clearing, listener, market, state } = step;
    const subaccount = this.#subaccountOf(order);
    const open = step.sizeOf(order);
    if (!this.#isLarge(open) || this.#failed.has(subaccount) || this.#whyExcluded(order) !== undefined) return false;
    this.#work -= clearing?.weightOf?.(subaccount) ?? 1;
    const size = Math.min(open, clearing?.covered(subaccount, market, step.flagsOf(order), price, open) ?? 0);
    if (this.#isLarge(size) && listener.allowsOrder(state.orders.records.table, order, { price, size })) return true;
    this.#failed.add(subaccount);
    return false;
  }

  #isLarge(lots: number): boolean {
    return !this.#step.isWorthLess(this.#step.band.reference, lots, LARGE_EXIT_UNITS);
  }

  #subaccountOf(order: number): number {
    return this.#step.state.orders.records.get(order, ORDER.subaccount);
  }
}
