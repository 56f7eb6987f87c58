/** What comes before and after the transactions of a block (X21): orders whose time is over leave; then the book learns what changed, market after market trades, the checks look at
 *  all that changed, and what ended is freed. The book is rebuilt from the records on restore, so it is never part of the state. */

import { ExpiryQueue } from "../../../ledger/bank/expiry_queue.ts";
import type { BlockContext } from "../../../ledger/modules/hooks.ts";
import { NodeList } from "../../../ledger/tables/hash_batch.ts";
import { POOLED, RECORD_WORDS } from "../../../ledger/tables/record_layout.ts";
import { BEFORE_WORDS, recordOffset } from "../../../ledger/tables/record_table.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { ORDER_OPTIONS } from "../../../types/markets/market_operation.ts";
import { inOrderOfEntry } from "./entry_order.ts";
import { EventLog } from "./event_log.ts";
import { checkMarkets } from "./market_checks.ts";
import { MARKET, ORDER, STATUS, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import type { OrderBook } from "./order_book.ts";
import { MarketTrading, type MarketWork } from "./trading.ts";

/** Where a word of a record stands in what a table keeps of it, counted from the record's place there. */
const BEFORE_FROM = RECORD_WORDS - BEFORE_WORDS;

export type MarketBlockContext = Pick<BlockContext, "height" | "timeMs">;

interface Work extends MarketWork {
  /** Opened in this block, or in another state than before it. */
  isChanged: boolean;
}

export class MarketBlock {
  readonly book: OrderBook;
  readonly #state: MarketsState;
  readonly #log: EventLog;
  readonly #trading: MarketTrading;
  /** Orders by their time, and subaccounts by the height of their silence. Times here may be earlier than the records': those count. */
  readonly #timed = new ExpiryQueue();
  readonly #silent = new ExpiryQueue();
  /** By market. */
  readonly #work: Work[] = [];
  #place: MarketBlockContext = { height: 0, timeMs: 0 };

  constructor(state: MarketsState) {
    this.book = state.book;
    this.#state = state;
    this.#log = new EventLog(state.orders.records.table);
    this.#trading = new MarketTrading(state, { book: this.book, log: this.#log });
    this.#rebuild();
  }

  /** Before the first transaction: cancels what room is not enough for (X11), and what is due (X18, X26). */
  begin(place: MarketBlockContext): void {
    this.#place = place;
    const { orders, subaccounts, limits } = this.#state;
    let left = limits.expiriesMax - this.#makeRoom();
    const isTimeOver = (slot: number): boolean =>
      this.#isDue(this.#timed, slot, orders.records.getInteger(slot, ORDER.tillMs)) &&
      orders.records.get(slot, ORDER.status) === STATUS.open;
    for (let slot = this.#timed.due(place.timeMs); slot !== 0 && left > 0; slot = this.#timed.due(place.timeMs)) {
      if (!isTimeOver(slot)) continue;
      orders.end(slot, GONE_REASONS.time);
      left--;
    }
    const isSilent = (slot: number): boolean => this.#isDue(this.#silent, slot, subaccounts.getInteger(slot, SUBACCOUNT.cancelAfter));
    for (let slot = this.#silent.due(place.height - 1); slot !== 0 && left > 0; slot = this.#silent.due(place.height - 1)) {
      if (!isSilent(slot)) continue;
      left -= orders.lists.countOf(slot);
      for (let order = orders.lists.firstOf(slot); order !== 0; order = orders.lists.firstOf(slot)) orders.end(order, GONE_REASONS.silence);
      subaccounts.setInteger(slot, SUBACCOUNT.cancelAfter, 0);
    }
  }

  /** X11: while the chain is crowded, orders to sell end in the market that has most of them beyond its orders to buy, those first that would trade last. An order to
   *  buy holds money of known worth; what one to sell is worth shows only where others buy. Returns how many ended. */
  #makeRoom(): number {
    const { orders, markets, limits } = this.#state;
    const tooMany = orders.records.count - limits.ordersCrowded;
    if (tooMany <= 0) return 0;
    let crowded = 0;
    let most = 0;
    for (let market = 1; market <= markets.count; market++) {
      const beyond = this.book.countOf(market, true) - this.book.countOf(market, false);
      if (beyond <= most) continue;
      most = beyond;
      crowded = market;
    }
    const count = Math.min(tooMany, most, limits.expiriesMax);
    let order = this.book.last(crowded, true);
    for (let ended = 0; ended < count; ended++) {
      orders.end(order, GONE_REASONS.room);
      order = this.book.ahead(order);
    }
    return count;
  }

  /** Runs after the last transaction. */
  finish(): void {
    const { markets } = this.#state;
    this.#learnMarkets();
    this.#learnOrders();
    this.#learnTakers();
    this.#trading.beginBlock(this.#place);
    for (let turn = 0; turn < markets.count; turn++) this.#runMarket(1 + ((this.#place.height + turn) % markets.count));
    this.#learnEnds();
    checkMarkets(this.#state);
    this.#release();
  }

  /** Returns the events of the block that has just finished (X58). */
  takeEvents(): Uint8Array {
    return this.#log.take();
  }

  #runMarket(market: number): void {
    const work = this.#work[market];
    if (work === undefined) return;
    if (work.isChanged) {
      const { table } = this.#state.markets;
      this.#log.market(market, table.words(market).subarray(recordOffset(market), recordOffset(market) + RECORD_WORDS));
      work.isChanged = false;
    }
    const { ended, entering, sealed, open } = work;
    if (ended.count + entering.count + sealed.count + open.count === 0) return;
    const { records } = this.#state.orders;
    for (const slot of ended.items.subarray(0, ended.count).sort()) this.#log.gone(slot, records.get(slot, ORDER.reason));
    inOrderOfEntry(entering, { records, height: this.#place.height });
    this.#trading.run(market, work);
    this.#trading.assertNotCrossed(market);
    for (const list of [ended, entering, sealed, open]) list.count = 0;
  }

  #learnMarkets(): void {
    const { dirty, before = NOTHING } = this.#state.markets.table;
    for (let index = 0; index < dirty.count; index++) {
      const market = dirty.items[index] as number;
      if (market === 0 || market > this.#state.markets.count) continue;
      const then = index * BEFORE_WORDS - BEFORE_FROM;
      const isNew = before[then + MARKET.status] === STATUS.free;
      if (isNew || before[then + MARKET.state] !== this.#state.markets.get(market, MARKET.state)) this.#workOf(market).isChanged = true;
    }
  }

  /** Orders that are not as they were before the block leave the book; those that are to rest again, or for the first time, wait for their market's turn. */
  #learnOrders(): void {
    const { records } = this.#state.orders;
    const { dirty, before = NOTHING } = records.table;
    for (let index = 0; index < dirty.count; index++) {
      const order = dirty.items[index] as number;
      if (order >= records.table.count) continue;
      const words = records.table.words(order);
      const at = recordOffset(order);
      const status = words[at + ORDER.status] as number;
      if (status !== STATUS.ended && status !== STATUS.entering) continue;
      const then = index * BEFORE_WORDS - BEFORE_FROM;
      const market = words[at + ORDER.market] as number;
      if (before[then + ORDER.status] === STATUS.open) {
        const size = before[then + ORDER.size] as number;
        const isSame = before[then + ORDER.price] === words[at + ORDER.price] && size === words[at + ORDER.size];
        if (isSame && status === STATUS.entering) {
          records.set(order, ORDER.status, STATUS.open);
          continue;
        }
        this.book.remove(order, size);
      }
      const work = this.#workOf(market);
      (status === STATUS.ended ? work.ended : work.entering).push(order);
    }
  }

  /** X22: who cancelled a taker in the same block has no taker. */
  #learnTakers(): void {
    const { arrivals, orders } = this.#state;
    for (const lane of ["sealed", "open"] as const) {
      const { items, count } = arrivals[lane];
      for (let index = 0; index < count; index++) {
        const order = items[index] as number;
        if (orders.records.get(order, ORDER.status) !== STATUS.taking) continue;
        this.#workOf(orders.records.get(order, ORDER.market))[lane].push(order);
      }
    }
    arrivals.clear();
  }

  /** Times and heights that were set in this block. */
  #learnEnds(): void {
    const { orders, subaccounts } = this.#state;
    this.#queueAll(this.#timed, { records: orders.records, word: ORDER.tillMs });
    this.#queueAll(this.#silent, { records: subaccounts, word: SUBACCOUNT.cancelAfter });
  }

  #queueAll(queue: ExpiryQueue, { records, word }: { readonly records: MarketsState["subaccounts"]; readonly word: number }): void {
    const { dirty, count } = records.table;
    for (let index = 0; index < dirty.count; index++) {
      const slot = dirty.items[index] as number;
      if (slot >= count || records.get(slot, POOLED.status) !== STATUS.open) continue;
      const end = records.getInteger(slot, word);
      if (end !== 0) queue.bringForward(slot, end);
    }
  }

  /** Takes the first slot out of a queue. Is its time really over? If it has another one by now, it waits for that. */
  #isDue(queue: ExpiryQueue, slot: number, end: number): boolean {
    const { firstTimeMs } = queue;
    queue.remove(slot);
    if (end !== 0 && end !== firstTimeMs) queue.insert(slot, end);
    return end === firstTimeMs;
  }

  /** X5: what ended is free. Holdings of a closed subaccount go with it only here, so that a closing costs little where it is taken back. */
  #release(): void {
    const { subaccounts, holdings, orders, agents } = this.#state;
    const { dirty, count } = subaccounts.table;
    for (let index = 0; index < dirty.count; index++) {
      const slot = dirty.items[index] as number;
      if (slot >= count || subaccounts.get(slot, SUBACCOUNT.status) !== STATUS.ended) continue;
      for (let holding = holdings.firstOf(slot); holding !== 0; holding = holdings.next(holding)) holdings.records.end(holding);
    }
    for (const records of [subaccounts, holdings.records, orders.records, agents]) records.releaseEnded();
  }

  #workOf(market: number): Work {
    while (this.#work.length <= market) {
      const lists = { ended: new NodeList(), entering: new NodeList(), sealed: new NodeList(), open: new NodeList() };
      this.#work.push({ ...lists, isChanged: false });
    }
    return this.#work[market] as Work;
  }

  /** The book and the queues, from the records alone. */
  #rebuild(): void {
    const { records } = this.#state.orders;
    const resting = new NodeList();
    const places = new Float64Array(records.table.count);
    for (let slot = 1; slot < records.table.count; slot++) {
      if (records.get(slot, ORDER.status) !== STATUS.open) continue;
      resting.push(slot);
      places[slot] = records.getInteger(slot, ORDER.place);
      const tillMs = records.getInteger(slot, ORDER.tillMs);
      if (tillMs !== 0) this.#timed.insert(slot, tillMs);
    }
    const byPlace = (left: number, right: number): number => (places[left] as number) - (places[right] as number);
    for (const slot of resting.items.subarray(0, resting.count).sort(byPlace)) {
      const isSell = (records.get(slot, ORDER.flags) & ORDER_OPTIONS.sell) !== 0;
      this.book.add(slot, records.get(slot, ORDER.market), isSell, records.get(slot, ORDER.price), records.get(slot, ORDER.size));
    }
    const { subaccounts } = this.#state;
    for (let slot = 1; slot < subaccounts.table.count; slot++) {
      const cancelAfter = subaccounts.getInteger(slot, SUBACCOUNT.cancelAfter);
      if (cancelAfter !== 0) this.#silent.insert(slot, cancelAfter);
    }
  }
}

const NOTHING = new Uint32Array(0);
