/** An independent model of the markets, written from SPEC.md and EXACTLY.md with Maps, BigInt and full scans. Shares only result codes with
 *  `state/`. This file has the work before and after a block's transactions, and model_operations.ts has the operations. It has spot
 *  markets of both versions, and never halts one: in the model no check fails. */

import { matchInAuction } from "./model_auction.ts";
import { matchContinuously } from "./model_continuous.ts";
import { ModelMassCancels } from "./model_mass_cancels.ts";
import { matchInVersion1 } from "./model_matching.ts";
import { type BestPrices, greatest, isInAuction, least } from "./model_prices.ts";
import type { ModelMarket, ModelOrder } from "./model_records.ts";
import { ModelState } from "./model_state.ts";
import { ModelStep, reportedOrder } from "./model_step.ts";

export class MarketsModel extends ModelState {
  massCancels: ModelMassCancels = new ModelMassCancels(this);
  /** X11, version 1: the orders that this block has scanned for cancellation: in operations that may be rolled back, and by subaccount
   *  where some remain. */
  scans = { undoable: 0, bySubaccount: new Map<string, number>() };

  /** That of the chain's genesis. */
  heartbeatMs = 0;
  #gapMs = 0;

  /** Before the transactions: X11, X18, X21, X76. */
  begin({ height, timeMs }: { readonly height: number; readonly timeMs: number }): void {
    this.height = height;
    this.#gapMs = timeMs - this.timeMs;
    if (this.changes.deadlinesOutlastHalts && this.timeMs > 0 && this.#isAfterHalt) {
      const atMs = this.timeMs < this.halt.untilMs ? this.halt.atMs : this.timeMs;
      this.halt = { atMs, untilMs: 1_000 * (Math.floor(timeMs / 1_000) + 60) };
    }
    this.timeMs = timeMs;
    this.events = [];
    this.scans = { undoable: 0, bySubaccount: new Map() };
    this.massCancels = new ModelMassCancels(this);
    for (const market of this.markets.all()) this.before.set(market.market, { market, best: this.#bestPricesIn(market) });
    const unconfirmed = this.#ordersToEvict();
    for (const order of unconfirmed) this.end(order, "room");
    let capacity = Math.min(this.endsMax, this.limits.expiriesMax - unconfirmed.length);
    const due = this.orders.all().filter((order) => this.isOver(order));
    due.sort((left, right) => left.till - right.till || left.slot - right.slot);
    const ending = due.slice(0, capacity);
    for (const order of ending) this.end(order, "time");
    capacity -= ending.length;
    const silent = this.subaccounts.all().filter((subaccount) => this.isSwitchDue(subaccount));
    silent.sort(
      (left, right) => left.cancelAfterMs - right.cancelAfterMs || left.cancelAfter - right.cancelAfter || left.slot - right.slot,
    );
    for (const subaccount of silent) {
      if (capacity <= 0) return;
      capacity -= this.expiryCostOf(subaccount.name);
      for (const order of this.ordersOf(subaccount.name)) this.end(order, "silence");
      this.subaccounts.set(subaccount.name, { ...subaccount, cancelAfter: 0, cancelAfterMs: 0 });
    }
    this.massCancels.flushBySlot(capacity);
  }

  /** After the transactions: X20 to X26. */
  finish(): void {
    this.#giveGrace();
    const markets = this.markets.all().sort((left, right) => left.market - right.market);
    const first = markets.length === 0 ? 0 : this.height % markets.length;
    const cancels = this.changes.prepaidRemovals ? 4 * this.endsMax : this.endsMax;
    const capacity = { trades: this.limits.tradesMax, failedScansLeft: this.limits.failedScansMax, cancels };
    const inTurn = [...markets.slice(first), ...markets.slice(0, first)];
    // Due auctions go first, the oldest before the others (X252).
    const rankOf = (market: ModelMarket): number =>
      Math.min(this.timeMs + 1, market.state === "open" && isInAuction(market) ? market.auctionAtMs : Number.POSITIVE_INFINITY);
    if (this.changes.prepaidRemovals) inTurn.sort((left, right) => rankOf(left) - rankOf(right));
    for (const market of inTurn) {
      if (this.#hasChanged(market)) this.reportMarket(market);
      this.#reportEnded(market);
      this.#keepReduced(market);
      const step = new ModelStep(this, market, capacity);
      this.#match(step);
      step.payVenue();
    }
    this.massCancels.setPenalties();
    for (const slots of Object.values(this.slots)) slots.endBlock();
  }

  get #isAfterHalt(): boolean {
    return this.version > 1 && this.#gapMs >= 30_000 && this.#gapMs >= 2 * this.heartbeatMs;
  }

  /** After a halt, each open market that had orders waits a minute for an auction (X254). */
  #giveGrace(): void {
    if (!this.changes.spotGrace || !this.#isAfterHalt) return;
    const auctionAtMs = this.timeMs + 60_000;
    for (const market of this.markets.all()) {
      const { bid, ask } = this.pricesIn(market);
      if (market.state === "open" && bid + ask > 0n && market.auctionAtMs < auctionAtMs) this.changeMarket(market, { auctionAtMs });
    }
  }

  /** X11: the orders evicted from a crowded chain: sell orders without as many buy orders beside them, highest price and newest first. */
  #ordersToEvict(): readonly ModelOrder[] {
    const tooMany = this.orders.all().length - this.limits.ordersCrowded;
    if (tooMany <= 0) return [];
    const sides = this.markets.all().map(({ market }) => {
      const own = this.orders.all().filter((order) => order.market === market);
      const sells = own.filter(({ side }) => side === "sell");
      return { market, sells, beyond: sells.length - (own.length - sells.length) };
    });
    sides.sort((left, right) => right.beyond - left.beyond || left.market - right.market);
    const placeOf = ({ resting }: ModelOrder): number => resting?.place ?? 0;
    const excesses = sides.map(({ sells, beyond }) =>
      sells.sort((left, right) => Number(right.price - left.price) || placeOf(right) - placeOf(left)).slice(0, Math.max(0, beyond)),
    );
    const { ordersMax, ordersCrowded, expiriesMax } = this.limits;
    if (!this.changes.evictsAcrossMarkets) return (excesses[0] ?? []).slice(0, Math.min(tooMany, expiriesMax));
    // Evictions go on below the threshold, by an eighth of the distance between it and a full table (X133).
    return excesses.flat().slice(0, Math.min(tooMany + ((ordersMax - ordersCrowded) >> 3), expiriesMax));
  }

  #bestPricesIn({ market }: ModelMarket): BestPrices {
    let bid = 0n;
    let ask = 0n;
    for (const { side, price } of this.orders.all().filter((order) => order.market === market)) {
      if (side === "buy") bid = greatest(bid, price);
      else ask = ask === 0n ? price : least(ask, price);
    }
    return { bid, ask };
  }

  #hasChanged({ market, state, batchMs, auctionAtMs }: ModelMarket): boolean {
    const before = this.before.get(market)?.market;
    return before?.state !== state || before.batchMs !== batchMs || before.auctionAtMs !== auctionAtMs;
  }

  #reportEnded({ market }: ModelMarket): void {
    const ended = this.ended.all().filter(({ order }) => order.market === market);
    for (const { order, why } of ended.sort((left, right) => left.order.slot - right.order.slot)) {
      this.ended.set(String(order.slot), undefined);
      this.events.push({ type: "gone", ...reportedOrder(order), why });
    }
  }

  /** Lets the orders that were only reduced keep their sequence numbers (X238). */
  #keepReduced(market: ModelMarket): void {
    if (this.version === 1 || !this.changes.reductionsKeepPriority || (isInAuction(market) && market.state !== "cancelsOnly")) return;
    const own = this.orders.all().filter((order) => order.market === market.market);
    for (const order of own.sort((left, right) => left.slot - right.slot)) {
      const { resting, price, size } = order;
      if (resting?.price !== price || size >= resting.size) continue;
      this.orders.set(order.name, { ...order, resting: { ...resting, size } });
      this.events.push({ type: "rested", ...reportedOrder(order), place: resting.place, tillMs: order.till, isReduced: true });
    }
  }

  #match(step: ModelStep): void {
    const { makers, takers } = step.arrivals();
    step.ownCancels = makers.length + takers.length;
    for (const order of [...makers, ...takers]) if (step.isCancelDeferred(order)) step.end(order, "cancelled");
    if (this.version === 1) matchInVersion1(step);
    else if (isInAuction(step.market)) matchInAuction(step);
    else matchContinuously(step);
  }
}
