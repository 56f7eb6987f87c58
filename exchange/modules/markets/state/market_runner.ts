/** Runs the step of one market: continuous trading or an auction. From version 2 on the step has its own undo scope and its own checks, and
 *  a failure halts that market alone (X47). */

import { readInteger, writeInteger } from "../../../../ledger/bank/amounts.ts";
import { NodeList } from "../../../../ledger/tables/hash_batch.ts";
import { assert } from "../../../../types/assert.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { checksSteps, hasAuctions } from "../../../../types/markets/versions.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { MarketAuction } from "./auction.ts";
import type { EventLog } from "./event_log.ts";
import { checkStep } from "./market_checks.ts";
import { MARKET, MARKETS_META, ORDER, STATUS } from "./market_layout.ts";
import { isInAuction } from "./market_mode.ts";
import { MarketStep } from "./market_step.ts";
import type { MarketsState } from "./markets_state.ts";
import { bringRemovals } from "./removals.ts";
import { MarketTrading, type NewOrders } from "./trading.ts";

export class MarketRunner {
  /** X141: by market, the work that this block has reserved for its auction. */
  readonly reserved = new Map<number, number>();
  readonly #state: MarketsState;
  readonly #log: EventLog;
  readonly #step: MarketStep;
  readonly #trading: MarketTrading;
  readonly #auction: MarketAuction;

  constructor(state: MarketsState, log: EventLog) {
    this.#state = state;
    this.#log = log;
    this.#step = new MarketStep(state, log);
    this.#trading = new MarketTrading(this.#step);
    this.#auction = new MarketAuction(this.#step);
  }

  beginBlock(context: { readonly height: number; readonly timeMs: number; readonly hasSale: boolean }): void {
    this.#step.beginBlock(context);
    this.#state.halts.length = 0;
  }

  /** Whether a market needs a step although it has no new order: its auction is due, or its clearing may send orders. */
  isDue(market: number): boolean {
    const { markets, version } = this.#state;
    if (!hasAuctions(version) || markets.get(market, MARKET.state) !== MARKET_STATES.open) return false;
    const atMs = markets.getInteger(market, MARKET.auctionAtMs);
    return (atMs !== 0 && atMs <= this.#step.timeMs) || this.#state.isContract(market);
  }

  run(market: number, newOrders: NewOrders): void {
    const { limits, budget } = this.#state;
    const { capacity } = this.#step;
    capacity.beginMarket(limits, { work: budget.left, isContract: this.#state.isContract(market) });
    capacity.tradeWork += this.#state.listenerWorkIn(market);
    const before = capacity.allWork;
    this.#runChecked(market, newOrders);
    // X140: a step that is taken back has taken its time too.
    budget.count(before - capacity.allWork);
  }

  #runChecked(market: number, newOrders: NewOrders): void {
    const { version, undo, meta } = this.#state;
    if (!checksSteps(version)) return this.#match(market, newOrders);
    const arrived = [newOrders.makers, newOrders.sealed, newOrders.unencrypted].map(({ items, count }) => items.slice(0, count));
    const before = {
      capacity: this.#step.capacity.copy(),
      sequenceNumber: readInteger(meta.words, MARKETS_META.sequenceNumber),
      events: this.#log.count,
    };
    undo.open();
    const { depth } = undo;
    try {
      this.#match(market, newOrders);
      checkStep(this.#state);
      undo.close();
    } catch (error) {
      const isKernels = undo.depth !== depth || this.#state.clearings.declared?.frame.isHalted === true;
      // Another validator might not run out of stack or memory.
      if (isKernels || !(error instanceof Error) || error instanceof RangeError) throw error;
      undo.rollBack();
      this.#step.capacity = before.capacity;
      writeInteger(meta.words, MARKETS_META.sequenceNumber, before.sequenceNumber);
      this.#log.truncate(before.events);
      this.#halt(market, Uint32Array.from(arrived.flatMap((orders) => [...orders])).sort());
      this.#state.halts.push({ market, reason: error.message });
    }
  }

  /** Adds the resting orders to the book by their sequence numbers. `market` 0 stands for all. */
  loadBook(market: number): void {
    const { records } = this.#state.orders;
    const resting = new NodeList();
    const sequenceNumbers = new Float64Array(records.table.count);
    for (let slot = 1; slot < records.table.count; slot++) {
      if (records.get(slot, ORDER.status) !== STATUS.open || (market !== 0 && records.get(slot, ORDER.market) !== market)) continue;
      resting.push(slot);
      sequenceNumbers[slot] = records.getInteger(slot, ORDER.sequenceNumber);
    }
    const byPriority = (left: number, right: number): number => (sequenceNumbers[left] as number) - (sequenceNumbers[right] as number);
    for (const slot of resting.items.subarray(0, resting.count).sort(byPriority)) this.addToBook(slot);
  }

  /** Adds an order that has its sequence number already, behind all others at its price. */
  addToBook(slot: number): void {
    const { records } = this.#state.orders;
    const market = records.get(slot, ORDER.market);
    this.#state.book.add(slot, market, this.#step.isSell(slot), records.get(slot, ORDER.price), records.get(slot, ORDER.size));
    this.#auction.note(slot, market);
  }

  #match(market: number, newOrders: NewOrders): void {
    const state = this.#state;
    const step = this.#step;
    step.begin(market);
    const { clearing } = step;
    const lists = [newOrders.makers, newOrders.sealed, newOrders.unencrypted];
    const endingReason = state.markets.get(market, MARKET.endingReason);
    if (endingReason !== 0) {
      // X132: nothing trades until all its orders have ended.
      for (const { items, count } of lists) for (const order of items.subarray(0, count)) step.drop(order, endingReason);
      assert(clearing?.check(market) ?? true, "X47: the clearing's check holds after new orders have ended");
      return;
    }
    step.capacity.marketCancels = 0;
    for (const { items, count } of lists) {
      if (clearing !== undefined && state.changes.prepaidRemovals) for (const order of items.subarray(0, count)) bringRemovals(step, order);
      else step.capacity.marketCancels += count;
    }
    if (state.hasDeferredCancels) for (const list of lists) this.#dropCancelled(list);
    if (clearing !== undefined) step.band.load(state, market, step.timeMs);
    const isTrading = clearing?.isTrading(market) ?? true;
    if (!isTrading) step.callAuction();
    if (isInAuction(state, market)) this.#auction.run(newOrders, { isTrading, reserved: this.reserved.get(market) ?? 0 });
    else for (const order of this.#trading.run(newOrders)) this.#auction.enter(order);
    step.finish();
    assert(isInAuction(state, market) || !step.isCrossed(), "MC3: no book is crossed");
    assert(clearing?.check(market) ?? true, "X47: the clearing's check holds");
  }

  /** X76: ends the new orders that a deferred cancel covers, and takes them out of the list. */
  #dropCancelled(list: NodeList): void {
    let kept = 0;
    for (let index = 0; index < list.count; index++) {
      const order = list.items[index] as number;
      if (this.#state.massCancels.isCancelDeferred(order)) this.#step.drop(order, GONE_REASONS.cancelled);
      else list.items[kept++] = order;
    }
    list.count = kept;
  }

  #halt(market: number, arrived: Uint32Array): void {
    const { markets, book } = this.#state;
    markets.set(market, MARKET.state, MARKET_STATES.cancelsOnly);
    markets.set(market, MARKET.isHalted, 1);
    this.#log.market(market, markets.table);
    for (const order of arrived) this.#step.drop(order, GONE_REASONS.marketClosed);
    for (const isSell of [false, true]) {
      for (let left = book.countOf(market, isSell); left > 0; left--) book.remove(book.last(market, isSell), 0);
    }
    this.loadBook(market);
  }
}
