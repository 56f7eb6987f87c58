/** Collects the events of the current block (X58), as words in the layout of exchange/types/markets/market_event.ts. */

import { copyWords, writeInteger } from "../../../../ledger/bank/amounts.ts";
import type { RecordTable } from "../../../../ledger/tables/record_table.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import { ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { EVENT, EVENT_TAKERS, MARKET_EVENT_TYPES } from "../../../types/markets/market_event.ts";
import { MARKET, ORDER } from "./market_layout.ts";

/** One trade. Orders are given by their slots, and fees in scaled base units. */
export interface Fill {
  readonly market: number;
  readonly price: number;
  readonly size: number;
  readonly taker: keyof typeof EVENT_TAKERS;
  readonly buyer: number;
  readonly seller: number;
  readonly buyerFee: number;
  readonly sellerFee: number;
}

export class EventLog {
  readonly #orders: RecordTable;
  #words = new Uint32Array(1_024 * EVENT.words);
  #count = 0;
  #isFilling = false;

  constructor(orders: RecordTable) {
    this.#orders = orders;
  }

  /** Returns a copy of the events so far and empties the log. */
  take(): Uint8Array {
    const bytes = new Uint8Array(this.#words.buffer, 0, this.#count * EVENT.words * 4).slice();
    this.truncate(0);
    return bytes;
  }

  get count(): number {
    return this.#count;
  }

  /** X341: with the fill that a clearing is booking, so that what it causes comes after it. */
  get begunCount(): number {
    return this.#count + Number(this.#isFilling);
  }

  beginFill(): void {
    this.#isFilling = true;
  }

  /** Takes back all but the first `count` events. */
  truncate(count: number): void {
    this.#words.fill(0, count * EVENT.words, this.#count * EVENT.words);
    this.#count = count;
    this.#isFilling = false;
  }

  /** Call after the orders' sizes were reduced. */
  fill(fill: Fill): void {
    this.#isFilling = false;
    const at = this.#open(MARKET_EVENT_TYPES.fill | (EVENT_TAKERS[fill.taker] << 8), fill.market);
    const words = this.#words;
    words[at + EVENT.price] = fill.price;
    words[at + EVENT.size] = fill.size;
    const buyer = this.#orders.words(fill.buyer);
    const seller = this.#orders.words(fill.seller);
    const buyerAt = recordOffset(fill.buyer);
    const sellerAt = recordOffset(fill.seller);
    words[at + EVENT.buyer] = buyer[buyerAt + ORDER.subaccount] as number;
    words[at + EVENT.seller] = seller[sellerAt + ORDER.subaccount] as number;
    copyWords(words, at + EVENT.buyerId, buyer, buyerAt + ORDER.id, 2);
    copyWords(words, at + EVENT.sellerId, seller, sellerAt + ORDER.id, 2);
    // A negative fee is written in two's complement.
    writeInteger(words, at + EVENT.buyerFee, fill.buyerFee);
    writeInteger(words, at + EVENT.sellerFee, fill.sellerFee);
    words[at + EVENT.buyerLeft] = buyer[buyerAt + ORDER.size] as number;
    words[at + EVENT.sellerLeft] = seller[sellerAt + ORDER.size] as number;
  }

  rested(order: number): void {
    this.#inBook(order, MARKET_EVENT_TYPES.rested);
  }

  /** Logs that an order keeps its sequence number with a smaller size (X238). */
  reduced(order: number): void {
    this.#inBook(order, MARKET_EVENT_TYPES.rested | (1 << 16));
  }

  #inBook(order: number, head: number): void {
    const words = this.#orders.words(order);
    const at = this.#order(head, words, recordOffset(order));
    copyWords(this.#words, at + EVENT.place, words, recordOffset(order) + ORDER.sequenceNumber, 2);
    copyWords(this.#words, at + EVENT.tillMs, words, recordOffset(order) + ORDER.tillMs, 2);
  }

  gone(order: number, reason: number): void {
    this.goneRecord(this.#orders.words(order), recordOffset(order), reason);
  }

  /** For an order whose record stands at word `from`, in a table or not. */
  goneRecord(words: Uint32Array, from: number, reason: number): void {
    this.#order(MARKET_EVENT_TYPES.gone | (reason << 16), words, from);
  }

  market(market: number, markets: RecordTable): void {
    const record = markets.words(market).subarray(recordOffset(market));
    const at = this.#open(MARKET_EVENT_TYPES.market | ((record[MARKET.state] as number) << 16), market);
    this.#words[at + EVENT.base] = record[MARKET.base] as number;
    this.#words[at + EVENT.quote] = record[MARKET.quote] as number;
    copyWords(this.#words, at + EVENT.lot, record, MARKET.lot, 2);
    copyWords(this.#words, at + EVENT.tickValue, record, MARKET.tickValue, 2);
    copyWords(this.#words, at + EVENT.auctionAtMs, record, MARKET.auctionAtMs, 2);
    this.#words[at + EVENT.batchMs] = record[MARKET.batchMs] as number;
    this.#words[at + EVENT.isHalted] = record[MARKET.isHalted] as number;
  }

  #order(head: number, words: Uint32Array, from: number): number {
    const side = (words[from + ORDER.flags] as number) & ORDER_OPTIONS.sell;
    const at = this.#open(head | (side << 8), words[from + ORDER.market] as number);
    this.#words[at + EVENT.price] = words[from + ORDER.price] as number;
    this.#words[at + EVENT.size] = words[from + ORDER.size] as number;
    this.#words[at + EVENT.subaccount] = words[from + ORDER.subaccount] as number;
    copyWords(this.#words, at + EVENT.id, words, from + ORDER.id, 2);
    return at;
  }

  #open(head: number, market: number): number {
    const at = this.#count++ * EVENT.words;
    if (at === this.#words.length) {
      const larger = new Uint32Array(2 * at);
      larger.set(this.#words);
      this.#words = larger;
    }
    this.#words[at + EVENT.head] = head;
    this.#words[at + EVENT.market] = market;
    return at;
  }
}
