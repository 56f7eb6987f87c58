/** Continuous trading in one market after the last transaction of a block (X21, X23 to X26, X74, X79): new orders enter the book, sealed
 *  takers cross at the midpoint, and the remaining takers trade against the book. */

import type { NodeList } from "../../../../ledger/tables/hash_batch.ts";
import { ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { grantsFreeTrades, hasPriceBands, slidesMakersLast } from "../../../../types/markets/versions.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { bandEdgeInVersion1 } from "../earlier/band.ts";
import { PRICE_MAX } from "../limits.ts";
import { interruptExposure } from "./exposure.ts";
import { MARKET, ORDER, ORDER_FLAG_CLAMPED, ORDER_FLAG_QUOTE } from "./market_layout.ts";
import { isWithin, type MarketStep } from "./market_step.ts";
import { findMidpoint, midpointOf } from "./midpoint.ts";
import { mayWait, tradeOrRemove, useRemoval } from "./removals.ts";
import { inheritOffers } from "./replacements.ts";
import { addSent } from "./sent_orders.ts";
import { ORDER_FLAGS, type SendOrder, VERDICT } from "./service.ts";

export const NEVER_RESTS = ORDER_OPTIONS.immediateOrCancel | ORDER_OPTIONS.fillOrKill;

/** The new orders of one market, each list in the order in which it is processed. */
export interface NewOrders {
  readonly makers: NodeList;
  /** X156: what `noteReplaced` has collected. */
  readonly replaced: NodeList;
  readonly sealed: NodeList;
  readonly unencrypted: NodeList;
  /** X120: the best prices before the block; 0 for an empty side. */
  readonly previousBid: number;
  readonly previousAsk: number;
  /** X79: the midpoint of the book before the block; 0 if it was empty. */
  readonly previousMidpoint: number;
}

export class MarketTrading {
  readonly #step: MarketStep;
  #trials = 0;
  #waiting: number[] = [];

  constructor(step: MarketStep) {
    this.#step = step;
  }

  /** Returns the takers that wait for an auction (X251). They are not in the book yet, or makers would slide away from them. */
  run({ makers, replaced, sealed, unencrypted, previousBid, previousAsk, previousMidpoint }: NewOrders): readonly number[] {
    this.#waiting = [];
    const step = this.#step;
    const { clearing, market } = step;
    const state = step.state.markets.get(market, MARKET.state);
    const slidesLast = slidesMakersLast(step.state.version);
    step.listener.fill.previousBid = previousBid;
    step.listener.fill.previousAsk = previousAsk;
    if (clearing !== undefined && replaced.count > 0)
      inheritOffers(step.state.orders.records, { replaced, makers, reference: clearing.reference(market) });
    for (let index = 0; index < makers.count; index++) {
      const order = makers.items[index] as number;
      if (state === MARKET_STATES.cancelsOnly) step.drop(order, GONE_REASONS.marketClosed);
      else if (slidesLast || !this.#crosses(order)) step.rest(order);
      else this.#slide(order);
    }
    if (state === MARKET_STATES.open) {
      clearing?.forcedOrders(market, this.#sender(ORDER_FLAGS.forced));
      this.#crossAtMidpoint(sealed);
      this.#takeAll(sealed);
      clearing?.triggeredOrders(market, this.#sender(ORDER_FLAGS.triggered));
      step.listener.fill.isOpenTaker = true;
      this.#takeAll(unencrypted);
    } else {
      for (const takers of [sealed, unencrypted]) {
        for (let index = 0; index < takers.count; index++) step.drop(takers.items[index] as number, GONE_REASONS.marketClosed);
      }
    }
    if (slidesLast && step.isCrossed()) this.#uncross(makers, previousMidpoint);
    return this.#waiting.filter((order) => step.isNewTaker(order));
  }

  #crosses(order: number): boolean {
    const step = this.#step;
    const isSell = step.isSell(order);
    const best = step.book.best(step.market, !isSell);
    return best !== 0 && isWithin(isSell, best, step.priceOf(order));
  }

  /** X17, X73: an order that crosses the book, and is not in it, rests one tick off the other side if it is a quote. Others end. */
  #slide(order: number): void {
    const step = this.#step;
    const { orders } = step.state;
    const flags = step.flagsOf(order);
    const isSell = step.isSell(order);
    const best = step.book.best(step.market, !isSell);
    const beside = isSell ? best + 1 : best - 1;
    if ((flags & ORDER_FLAG_QUOTE) === 0 || beside === 0 || beside === PRICE_MAX) return step.drop(order, GONE_REASONS.wouldTake);
    if (step.isDust(order, beside)) return step.drop(order, GONE_REASONS.money);
    const size = step.sizeOf(order);
    orders.replace(order, {
      price: beside,
      size,
      reserveChange: orders.reserveFor(step.market, flags, beside, size, orders.feeCapOf(order)) - orders.reserveOf(order),
    });
    step.rest(order);
  }

  /** X79. An order that keeps its price returns before any order that slides to that price, so each queue stays sorted by sequence number. */
  #uncross(makers: NodeList, previousMidpoint: number): void {
    const step = this.#step;
    const { book, market } = step;
    const crossing = [...makers.items.subarray(0, makers.count)].filter((order) => step.isResting(order) && this.#crosses(order));
    const midpoint = previousMidpoint === 0 ? midpointOf(book, market) : previousMidpoint;
    for (const order of crossing) book.remove(order, step.sizeOf(order));
    const beyond = (order: number): number => (step.isSell(order) ? midpoint - step.priceOf(order) : step.priceOf(order) - midpoint);
    crossing.sort((left, right) => beyond(left) - beyond(right));
    for (const order of crossing) {
      if (this.#crosses(order)) this.#slide(order);
      else book.add(order, market, step.isSell(order), step.priceOf(order), step.sizeOf(order));
    }
  }

  /** X24: crosses the sealed takers with each other. */
  #crossAtMidpoint(sealed: NodeList): void {
    const step = this.#step;
    const midpoint = findMidpoint(step, sealed);
    if (midpoint === undefined) return;
    const { buyers, sellers } = midpoint;
    // X132: one order of a large account can meet any number of small ones, which have not paid for its weight.
    const isWeighted = step.clearing !== undefined && step.state.changes.weightedMidpoint;
    const hasEnded = (at: number | undefined): boolean => at !== undefined && !step.isNewTaker(sealed.items[at] as number);
    for (let buying = 0, selling = 0; buying < buyers.length && selling < sellers.length;) {
      const buyerAt = buyers[buying] as number;
      const sellerAt = sellers[selling] as number;
      const buyer = sealed.items[buyerAt] as number;
      const seller = sealed.items[sellerAt] as number;
      const needsCapacity = !grantsFreeTrades(step.state.version) || (isWeighted && !step.hasFreeTrades);
      if (step.haveOneOwner(buyer, seller)) step.drop(buyerAt < sellerAt ? buyer : seller, GONE_REASONS.sameOwner);
      else if (needsCapacity && step.capacity.tradesLeft === 0) return;
      else if (step.trade({ buyer, seller, price: midpoint.price, taker: "both" }) || isWeighted) {
        if (needsCapacity) step.capacity.useTrades(step.weight);
        else if (isWeighted) step.capacity.freeWeight -= step.weight - 1;
      }
      // X260: a trade may have ended later takers too.
      while (hasEnded(buyers[buying])) buying++;
      while (hasEnded(sellers[selling])) selling++;
    }
  }

  #sender(origin: number): SendOrder {
    const step = this.#step;
    return (subaccount, flags, limit, size, id, replacedId) => {
      const order = addSent(step, { subaccount, flags: flags | origin, limit, size, id, replacedId });
      this.#take(order);
      return size - step.sizeOf(order);
    };
  }

  #takeAll(takers: NodeList): void {
    for (let index = 0; index < takers.count; index++) this.#take(takers.items[index] as number);
  }

  #take(order: number): void {
    const step = this.#step;
    if (!step.isNewTaker(order)) return;
    const { book, market } = step;
    const flags = step.flagsOf(order);
    const limit = step.priceOf(order);
    const isSell = step.isSell(order);
    if ((flags & ORDER_OPTIONS.fillOrKill) !== 0) {
      const reason = this.#whyNotFilled(order);
      if (reason !== undefined) return step.drop(order, reason);
    }
    const isForced = (flags & ORDER_FLAGS.forced) !== 0;
    let isFree = grantsFreeTrades(step.state.version) && !isForced;
    isFree &&= step.hasFreeTrades;
    let band = 0;
    let refusal = 0;
    while (step.isNewTaker(order)) {
      const best = book.best(market, !isSell);
      if (best === 0 || !isWithin(isSell, best, limit)) return this.#restOrEnd(order);
      if (band === 0) band = hasPriceBands(step.state.version) ? limit : bandEdgeInVersion1(step.state, best, isSell);
      if (!isWithin(isSell, best, band)) return step.drop(order, GONE_REASONS.band);
      const resting = book.first(market, !isSell, best);
      const reason = this.#whyNoTrade(order, resting);
      if (reason !== undefined) {
        if (!useRemoval(step, 1, flags)) return this.#waitOrEnd(order, "removals");
        step.cancel(resting, reason);
        continue;
      }
      if (!isFree && (isForced ? step.capacity.forcedTrades : step.capacity.tradesLeft) <= 0) return this.#waitOrEnd(order, "trades");
      const buyer = isSell ? resting : order;
      const seller = isSell ? order : resting;
      refusal = tradeOrRemove(step, { buyer, seller, price: best, taker: isSell ? "sell" : "buy" }, refusal);
      if (refusal !== 0) {
        if (!step.isResting(resting)) interruptExposure(step.state, step.state.orders.records.get(resting, ORDER.subaccount), step.timeMs);
        if (step.isNewTaker(order) && !useRemoval(step, refusal, flags)) return this.#waitOrEnd(order, "removals");
        continue;
      }
      if (isForced) step.capacity.forcedTrades -= step.weight;
      else if (isFree) step.capacity.freeWeight -= step.weight - 1;
      else step.capacity.useTrades(step.weight);
      isFree = false;
      step.endIfDust(resting);
    }
  }

  #waitOrEnd(order: number, lacking: "removals" | "trades"): void {
    const step = this.#step;
    if (!mayWait(step, step.flagsOf(order), lacking)) return step.drop(order, GONE_REASONS.room);
    if (step.isDust(order, step.priceOf(order))) return step.drop(order, GONE_REASONS.money);
    step.callAuction();
    this.#waiting.push(order);
  }

  /** For a taker that finds nothing more within its limit. */
  #restOrEnd(order: number): void {
    const step = this.#step;
    if ((step.flagsOf(order) & NEVER_RESTS) !== 0) return step.drop(order, this.#whyUnfilled(order));
    return step.isDust(order, step.priceOf(order)) ? step.drop(order, GONE_REASONS.money) : step.rest(order);
  }

  #whyUnfilled(order: number): number {
    const step = this.#step;
    const isStopped = (step.flagsOf(order) & ORDER_FLAG_CLAMPED) !== 0 && step.book.best(step.market, !step.isSell(order)) !== 0;
    return isStopped ? GONE_REASONS.band : GONE_REASONS.unfilled;
  }

  /** X14, X26: returns why a fillOrKill order cannot be filled completely, or undefined if it can. */
  #whyNotFilled(order: number): number | undefined {
    const { state, capacity } = this.#step;
    const { fillOrKillOrdersMax, fillOrKillOrdersMin } = state.limits;
    const scansMax = capacity.failedScansLeft > 0 ? fillOrKillOrdersMax : fillOrKillOrdersMin;
    const { trades, scans } = this.#tradesToFill(order, scansMax);
    if (
      trades !== undefined &&
      trades <= capacity.tradesLeft + (grantsFreeTrades(state.version) ? 1 : 0) &&
      scans - trades <= capacity.cancelsLeft
    ) {
      const reason = this.#step.listener.isOn ? this.#whyRefused(order) : undefined;
      if (reason !== undefined) capacity.failedScansLeft -= scans;
      return reason;
    }
    capacity.failedScansLeft -= scans;
    const isCutShort = scans === scansMax && scansMax < fillOrKillOrdersMax;
    return trades !== undefined || isCutShort ? GONE_REASONS.room : this.#whyUnfilled(order);
  }

  /** X120: the listener is notified of all fills of a fillOrKill order beforehand, since it cannot refuse one of them alone. */
  #whyRefused(order: number): number | undefined {
    const step = this.#step;
    const { book, market } = step;
    const isSell = step.isSell(order);
    const trial = ++this.#trials;
    let missing = step.sizeOf(order);
    for (let price = book.best(market, !isSell); ; price = book.worse(market, !isSell, price)) {
      const first = book.first(market, !isSell, price);
      let resting = first;
      do {
        if (this.#whyNoTrade(order, resting) === undefined) {
          const [buyer, seller] = isSell ? [resting, order] : [order, resting];
          const size = Math.min(missing, step.sizeOf(resting));
          const result = step.verdictInTrial({ buyer, seller, price, taker: isSell ? "sell" : "buy" }, { size, trial });
          if (result > VERDICT.unrewarded)
            return isSell === (result === VERDICT.refuseSeller) ? step.listener.refusal : GONE_REASONS.unfilled;
          missing -= size;
          if (missing === 0) return undefined;
        }
        resting = book.behind(resting);
      } while (resting !== first);
    }
  }

  /** Returns how many trades would fill the order, and how many resting orders were scanned. `trades` is undefined if the first
   *  `scansMax` orders are not enough. */
  #tradesToFill(order: number, scansMax: number): { readonly trades: number | undefined; readonly scans: number } {
    const step = this.#step;
    const { book, market } = step;
    const isSell = step.isSell(order);
    const limit = step.priceOf(order);
    let price = book.best(market, !isSell);
    const band = hasPriceBands(step.state.version) ? limit : bandEdgeInVersion1(step.state, price, isSell);
    let missing = step.sizeOf(order);
    let scans = 0;
    let trades = 0;
    for (; price !== 0 && isWithin(isSell, price, limit) && isWithin(isSell, price, band); price = book.worse(market, !isSell, price)) {
      const first = book.first(market, !isSell, price);
      let resting = first;
      do {
        if (scans === scansMax) return { trades: undefined, scans };
        scans++;
        if (this.#whyNoTrade(order, resting) === undefined) {
          missing -= step.state.orders.records.get(resting, ORDER.size);
          trades++;
        }
        if (missing <= 0) return { trades, scans };
        resting = book.behind(resting);
      } while (resting !== first);
    }
    return { trades: undefined, scans };
  }

  /** Why a resting order is cancelled instead of trading with this taker (X23); undefined: they trade. */
  #whyNoTrade(taker: number, resting: number): number | undefined {
    const step = this.#step;
    return step.whyIneligible(resting) ?? (step.haveOneOwner(taker, resting) ? GONE_REASONS.sameOwner : undefined);
  }
}
