/** The steps before and after the transactions of a block (X21). Before them, expired orders are cancelled. After them, the book is
 *  updated, each market matches its orders, the invariants are checked, and ended records are freed. The book is not part of the state: a
 *  restore rebuilds it from the records. */

import { ExpiryQueue } from "../../../../ledger/bank/expiry_queue.ts";
import type { BlockContext } from "../../../../ledger/modules/hooks.ts";
import { NodeList } from "../../../../ledger/tables/hash_batch.ts";
import { POOLED, RECORD_WORDS } from "../../../../ledger/tables/record_layout.ts";
import { BEFORE_WORDS, recordOffset } from "../../../../ledger/tables/record_table.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { evictFromOneMarket } from "../earlier/evictions.ts";
import { ORDER_END_WORK } from "../limits.ts";
import { auctionWorkOf, isOverdue, matchingOrderOf } from "./auction_work.ts";
import { deadlineOf, heightIn, timeIn } from "./dead_mans_switch.ts";
import { sortInOrderOfEntry } from "./entry_order.ts";
import type { EventLog } from "./event_log.ts";
import { affordableEnds, drainMarkets, evictAcrossMarkets } from "./evictions.ts";
import { hasNewSale } from "./forced_sale.ts";
import { startGrace } from "./grace.ts";
import { checkMarkets } from "./market_checks.ts";
import { MARKET, MIRRORED_WORDS, ORDER, STATUS, SUBACCOUNT } from "./market_layout.ts";
import { isInAuction } from "./market_mode.ts";
import { MarketRunner } from "./market_runner.ts";
import type { MarketsState } from "./markets_state.ts";
import { ALL_ORDERS } from "./mass_cancels.ts";
import { midpointOf } from "./midpoint.ts";
import type { OrderBook } from "./order_book.ts";
import { noteReplaced } from "./replacements.ts";
import type { NewOrders } from "./trading.ts";
import { uncrossedAskOf } from "./uncrossed_ask.ts";

/** The first word of a record that a table keeps in its `before` copy. */
const BEFORE_FROM = RECORD_WORDS - BEFORE_WORDS;

export type MarketBlockContext = Pick<BlockContext, "height" | "timeMs">;

interface MarketChanges extends NewOrders {
  readonly ended: NodeList;
  /** X238: the orders that keep their sequence number with a smaller size. */
  readonly reduced: NodeList;
  /** Whether this block opened the market, or changed its state or its auctions. */
  isChanged: boolean;
  /** The height of the block that the previous prices belong to. */
  height: number;
  previousBid: number;
  previousAsk: number;
  previousMidpoint: number;
}

export class MarketBlock {
  readonly book: OrderBook;
  readonly #state: MarketsState;
  readonly #log: EventLog;
  readonly #runner: MarketRunner;
  /** Orders by expiry time, and subaccounts by the height and by the time of their dead man's switch. An entry may be earlier than its
   *  record, and then the record counts. */
  readonly #expiries = new ExpiryQueue();
  readonly #switches = [
    { queue: new ExpiryQueue(), endIn: heightIn, lastDue: (context: MarketBlockContext) => context.height - 1 },
    { queue: new ExpiryQueue(), endIn: timeIn, lastDue: (context: MarketBlockContext) => context.timeMs },
  ];
  /** By market. */
  readonly #changes: MarketChanges[] = [];
  #context: MarketBlockContext = { height: 0, timeMs: 0 };

  constructor(state: MarketsState) {
    this.book = state.book;
    this.#state = state;
    this.#log = state.log;
    this.#runner = new MarketRunner(state, this.#log);
    this.#rebuild();
  }

  /** Runs before the first transaction. It evicts orders if the table is crowded (X11) and cancels those that are due (X18, X26). */
  begin(context: MarketBlockContext): void {
    this.#context = context;
    this.book.forgetChanges();
    const { orders, subaccounts, limits, massCancels } = this.#state;
    massCancels.beginBlock(context.timeMs);
    let left = limits.expiriesMax - this.#evict();
    if (this.#state.changes.boundedTrading) {
      left = Math.min(left, limits.endsMax, affordableEnds(this.#state));
      left -= drainMarkets(this.#state, left);
    }
    const isExpired = (slot: number): boolean =>
      this.#isDue(this.#expiries, slot, orders.records.getInteger(slot, ORDER.tillMs)) &&
      orders.records.get(slot, ORDER.status) === STATUS.open;
    for (let slot = this.#expiries.due(context.timeMs); slot !== 0 && left > 0; slot = this.#expiries.due(context.timeMs)) {
      if (!isExpired(slot)) continue;
      orders.end(slot, GONE_REASONS.time);
      this.#state.budget.count(ORDER_END_WORK);
      left--;
    }
    for (const { queue, endIn, lastDue } of this.#switches) {
      for (let slot = queue.due(lastDue(context)); slot !== 0 && left > 0; slot = queue.due(lastDue(context))) {
        if (!this.#isDue(queue, slot, endIn(deadlineOf(subaccounts, slot)))) continue;
        left -= massCancels.expiryCostOf(slot);
        massCancels.endOrders(slot, ALL_ORDERS, GONE_REASONS.silence);
        subaccounts.setInteger(slot, SUBACCOUNT.cancelAfter, 0);
      }
    }
    massCancels.flushWaiting(left);
  }

  /** X11: evicts orders if their table is crowded, and returns how many. */
  #evict(): number {
    const { orders, limits } = this.#state;
    const tooMany = orders.records.count - limits.ordersCrowded;
    if (tooMany <= 0) return 0;
    return this.#state.changes.evictsAcrossMarkets ? evictAcrossMarkets(this.#state, tooMany) : evictFromOneMarket(this.#state, tooMany);
  }

  /** X141: call it before `match`. `take` gets the work of each auction that was due at `lastMs` already, the oldest first, and says
   *  whether it has it. */
  reserveAuctions(lastMs: number, take: (work: number) => boolean): void {
    const state = this.#state;
    const { reserved } = this.#runner;
    reserved.clear();
    const overdue: number[] = [];
    for (let market = 1; market <= state.markets.count; market++) if (isOverdue(state, market, lastMs)) overdue.push(market);
    const dueMsOf = (market: number): number => state.markets.getInteger(market, MARKET.auctionAtMs);
    for (const market of overdue.sort((left, right) => dueMsOf(left) - dueMsOf(right))) {
      const work = auctionWorkOf(state, market);
      if (work > 0 && take(work)) reserved.set(market, work);
    }
  }

  /** Runs after the last transaction. */
  finish(): void {
    this.match();
    this.close();
  }

  /** The block under way, or the last one. */
  get context(): MarketBlockContext {
    return this.#context;
  }

  /** SH5: for an order that has moved here, between `match` and `close`. */
  addToBook(order: number): void {
    this.#runner.addToBook(order);
  }

  /** The first half of `finish`. On a chain with shards, the exchange step follows it. */
  match(): void {
    const { massCancels } = this.#state;
    massCancels.penalize();
    if (this.#state.isAfterHalt) startGrace(this.#state, this.#context.timeMs);
    this.#state.beforeTrading();
    this.#state.isMatching = true;
    this.#collectMarkets();
    this.#collectOrders();
    const hasSale = hasNewSale(this.#state);
    this.#collectTakers();
    this.#runner.beginBlock({ height: this.#context.height, timeMs: this.#context.timeMs, hasSale });
    for (const market of matchingOrderOf(this.#state, this.#context)) this.#runMarket(market);
  }

  close(): void {
    this.#queueDeadlines();
    checkMarkets(this.#state);
    this.#release();
  }

  /** Returns the events of the block that has just finished (X58). */
  takeEvents(): Uint8Array {
    this.#state.isMatching = false;
    this.#state.previousAsks.clear();
    return this.#log.take();
  }

  #runMarket(market: number): void {
    if (this.#state.markets.get(market, MARKET.away) !== 0) return;
    const isDue = this.#runner.isDue(market);
    if (!isDue && this.#changes[market]?.height !== this.#context.height) return;
    const changes = this.#changesOf(market);
    if (changes.isChanged) this.#log.market(market, this.#state.markets.table);
    changes.isChanged = false;
    const { ended, reduced, makers, sealed, unencrypted } = changes;
    const { records } = this.#state.orders;
    for (const slot of ended.items.subarray(0, ended.count).sort()) this.#log.gone(slot, records.get(slot, ORDER.reason));
    if (reduced.count > 0) for (const slot of reduced.items.subarray(0, reduced.count).sort()) this.#log.reduced(slot);
    sortInOrderOfEntry(makers, { records, height: this.#context.height });
    if (isDue || makers.count + sealed.count + unencrypted.count > 0) this.#runner.run(market, changes);
    for (const list of [ended, reduced, makers, sealed, unencrypted, changes.replaced]) list.count = 0;
  }

  #collectMarkets(): void {
    const { dirty, before = NOTHING } = this.#state.markets.table;
    for (let index = 0; index < dirty.count; index++) {
      const market = dirty.items[index] as number;
      if (market === 0 || market > this.#state.markets.count || this.#state.markets.get(market, MARKET.away) !== 0) continue;
      const then = index * BEFORE_WORDS - BEFORE_FROM;
      const isNew = before[then + MARKET.status] === STATUS.free;
      const isSet = MIRRORED_WORDS.some((word) => before[then + word] !== this.#state.markets.get(market, word));
      if (isNew || isSet) this.#changesOf(market).isChanged = true;
    }
  }

  /** Removes changed orders from the book. New and replaced orders are queued until their market is matched. */
  #collectOrders(): void {
    const { records } = this.#state.orders;
    const { dirty, before = NOTHING } = records.table;
    for (let index = 0; index < dirty.count; index++) {
      const order = dirty.items[index] as number;
      if (order >= records.table.count) continue;
      const words = records.table.words(order);
      const at = recordOffset(order);
      const status = words[at + ORDER.status] as number;
      if (status !== STATUS.ended && status !== STATUS.newMaker) continue;
      const then = index * BEFORE_WORDS - BEFORE_FROM;
      const changes = this.#changesOf(words[at + ORDER.market] as number);
      if (before[then + ORDER.status] === STATUS.open) {
        const size = before[then + ORDER.size] as number;
        const isSame = before[then + ORDER.price] === words[at + ORDER.price] && size === words[at + ORDER.size];
        if (isSame && status === STATUS.newMaker) {
          records.set(order, ORDER.status, STATUS.open);
          continue;
        }
        const isSmaller = before[then + ORDER.price] === words[at + ORDER.price] && (words[at + ORDER.size] as number) < size;
        if (isSmaller && status === STATUS.newMaker && this.#reductionKeepsPriority(words[at + ORDER.market] as number)) {
          records.set(order, ORDER.status, STATUS.open);
          this.book.reduce(order, size - records.get(order, ORDER.size));
          changes.reduced.push(order);
          continue;
        }
        this.book.remove(order, size);
        if (this.#state.changes.restedFunding && this.#state.isContract(words[at + ORDER.market] as number)) {
          const price = before[then + ORDER.price] as number;
          noteReplaced(records, order, { before: { price, size }, timeMs: this.#context.timeMs, replaced: changes.replaced });
        }
      }
      (status === STATUS.ended ? changes.ended : changes.makers).push(order);
    }
  }

  /** X238: not in auction, where a large size would win its priority without risk. In `cancelsOnly` an order could not enter again. */
  #reductionKeepsPriority(market: number): boolean {
    const state = this.#state;
    return state.hasReductions && (!isInAuction(state, market) || state.markets.get(market, MARKET.state) === MARKET_STATES.cancelsOnly);
  }

  /** X22: queues the takers for their markets, except those that were cancelled in the same block. */
  #collectTakers(): void {
    const { arrivals, orders } = this.#state;
    for (const lane of ["sealed", "unencrypted"] as const) {
      const { items, count } = arrivals[lane];
      for (let index = 0; index < count; index++) {
        const order = items[index] as number;
        if (orders.records.get(order, ORDER.status) !== STATUS.newTaker) continue;
        this.#changesOf(orders.records.get(order, ORDER.market))[lane].push(order);
      }
    }
    arrivals.clear();
  }

  /** Queues the expiry times, dead man's switches and deferred cancels that this block set. */
  #queueDeadlines(): void {
    const { orders, subaccounts } = this.#state;
    this.#queueAll(this.#expiries, { records: orders.records, word: ORDER.tillMs });
    for (const { queue, endIn } of this.#switches) this.#queueAll(queue, { records: subaccounts, word: SUBACCOUNT.cancelAfter }, endIn);
    const { dirty, count } = subaccounts.table;
    for (const slot of dirty.items.subarray(0, dirty.count)) if (slot < count) this.#state.massCancels.queue(slot);
    this.#state.massCancels.endBlock();
  }

  #queueAll(
    queue: ExpiryQueue,
    { records, word }: { readonly records: MarketsState["subaccounts"]; readonly word: number },
    endIn = (field: number) => field,
  ): void {
    const { dirty, count } = records.table;
    for (let index = 0; index < dirty.count; index++) {
      const slot = dirty.items[index] as number;
      if (slot >= count || records.get(slot, POOLED.status) !== STATUS.open) continue;
      const end = endIn(records.getInteger(slot, word));
      if (end !== 0) queue.bringForward(slot, end);
    }
  }

  /** Pops the first slot of a queue and returns whether it is really due. If its record has another deadline by now, it is queued again. */
  #isDue(queue: ExpiryQueue, slot: number, end: number): boolean {
    const { firstTimeMs } = queue;
    queue.remove(slot);
    if (end !== 0 && end !== firstTimeMs) queue.insert(slot, end);
    return end === firstTimeMs;
  }

  /** X5: frees ended records. The holdings of a closed subaccount end only here, so that rolling back a closing is cheap. */
  #release(): void {
    const { subaccounts, holdings, orders, agents } = this.#state;
    const { dirty, count } = subaccounts.table;
    for (let index = 0; index < dirty.count; index++) {
      const slot = dirty.items[index] as number;
      if (slot >= count || subaccounts.get(slot, SUBACCOUNT.status) !== STATUS.ended) continue;
      for (let holding = holdings.firstOf(slot); holding !== 0; holding = holdings.next(holding)) holdings.records.end(holding);
      this.#state.quoteNumbers.endAll(slot);
    }
    for (const records of [subaccounts, holdings.records, orders.records, agents]) records.releaseEnded();
  }

  /** The first call of a block must come before the market's book changes. */
  #changesOf(market: number): MarketChanges {
    while (this.#changes.length <= market) {
      const lists = { ended: new NodeList(), makers: new NodeList(), sealed: new NodeList(), unencrypted: new NodeList() };
      this.#changes.push({
        ...lists,
        reduced: new NodeList(),
        replaced: new NodeList(),
        isChanged: false,
        height: -1,
        previousBid: 0,
        previousAsk: 0,
        previousMidpoint: 0,
      });
    }
    const changes = this.#changes[market] as MarketChanges;
    if (changes.height !== this.#context.height) {
      changes.height = this.#context.height;
      changes.previousBid = this.book.best(market, false);
      changes.previousAsk = this.book.best(market, true);
      changes.previousMidpoint = midpointOf(this.book, market);
      this.#state.previousAsks.set(market, uncrossedAskOf(this.book, market));
    }
    return changes;
  }

  /** Rebuilds the book and the queues from the records. */
  #rebuild(): void {
    const { records } = this.#state.orders;
    for (let slot = 1; slot < records.table.count; slot++) {
      const tillMs = records.getInteger(slot, ORDER.tillMs);
      if (tillMs !== 0 && records.get(slot, ORDER.status) === STATUS.open) this.#expiries.insert(slot, tillMs);
    }
    this.#runner.loadBook(0);
    const { subaccounts } = this.#state;
    for (let slot = 1; slot < subaccounts.table.count; slot++) {
      const deadline = deadlineOf(subaccounts, slot);
      for (const { queue, endIn } of this.#switches) if (endIn(deadline) !== 0) queue.insert(slot, endIn(deadline));
      this.#state.massCancels.queue(slot);
    }
  }
}

const NOTHING = new Uint32Array(0);
