/** The order records, indexed by subaccount and id. Each order reserves what it may have to pay in the holding that it pays from (X11,
 *  X27), or in a contract market with its clearing (X84). This store does not know the book. */

import { writeInteger } from "../../../../ledger/bank/amounts.ts";
import { RecordStore, type StoreOptions } from "../../../../ledger/tables/record_store.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import { ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { MARKET_DEPTHS } from "../limits.ts";
import type { Clearings } from "./clearings.ts";
import type { FeeSchedule } from "./fee_schedule.ts";
import type { HoldingStore } from "./holding_store.ts";
import { mulDivCeil, PPM } from "./integers.ts";
import { MARKET, MARKETS_META, ORDER, STATUS } from "./market_layout.ts";
import { OrderLists } from "./order_lists.ts";
import { isUnreserved } from "./service.ts";

/** An order as it is accepted. */
export interface NewOrder {
  readonly subaccount: number;
  readonly id: number;
  readonly market: number;
  /** Slots of the holdings; 0 in a contract market. */
  readonly base: number;
  readonly quote: number;
  readonly flags: number;
  readonly price: number;
  readonly size: number;
  readonly tillMs: number;
  /** STATUS.newMaker or STATUS.newTaker. */
  readonly status: number;
}

export class OrderStore {
  readonly records: RecordStore;
  readonly lists: OrderLists;
  readonly #markets: RecordStore;
  readonly #holdings: HoldingStore;
  readonly #clearings: Clearings;
  readonly #fees: FeeSchedule;
  readonly #key = new Uint32Array(ORDER.keyWords);

  constructor(
    options: StoreOptions,
    {
      markets,
      holdings,
      clearings,
      fees,
    }: { readonly markets: RecordStore; readonly holdings: HoldingStore; readonly clearings: Clearings; readonly fees: FeeSchedule },
  ) {
    this.records = new RecordStore(options, { depth: MARKET_DEPTHS.orders, keyWords: ORDER.keyWords, freeHead: MARKETS_META.freeOrder });
    this.lists = new OrderLists(this.records.table, options.undo);
    this.#markets = markets;
    this.#holdings = holdings;
    this.#clearings = clearings;
    this.#fees = fees;
  }

  /** The slot of the open order with this id; 0 if there is none. */
  find(subaccount: number, id: number): number {
    this.#key[ORDER.subaccount] = subaccount;
    writeInteger(this.#key, ORDER.id, id);
    return this.records.find(this.#key);
  }

  /** The same, if the order is in this market. */
  findIn(subaccount: number, market: number, id: number): number {
    const slot = this.find(subaccount, id);
    return slot !== 0 && this.records.get(slot, ORDER.market) === market ? slot : 0;
  }

  /** The open size of that order, negative for a sale. */
  openLotsOf(subaccount: number, market: number, id: number): number {
    const slot = this.findIn(subaccount, market, id);
    if (slot === 0) return 0;
    const size = this.records.get(slot, ORDER.size);
    return (this.records.get(slot, ORDER.flags) & ORDER_OPTIONS.sell) === 0 ? size : -size;
  }

  /** Accepts an order and reserves its funds. */
  add(order: NewOrder, feeCap = this.#fees.cap): number {
    const { subaccount, id, market, flags, price, size } = order;
    this.#key[ORDER.subaccount] = subaccount;
    writeInteger(this.#key, ORDER.id, id);
    const slot = this.records.add(this.#key, order.status);
    const words = this.records.table.words(slot);
    const at = recordOffset(slot);
    words[at + ORDER.market] = market;
    words[at + ORDER.base] = order.base;
    words[at + ORDER.quote] = order.quote;
    words[at + ORDER.flags] = flags;
    words[at + ORDER.price] = price;
    words[at + ORDER.size] = size;
    writeInteger(words, at + ORDER.tillMs, order.tillMs);
    if (order.base !== 0) words[at + ORDER.feeCap] = feeCap;
    this.lists.link(slot);
    if (order.base === 0) this.#resize(slot, 0, size);
    else this.#reserve(slot, this.reserveFor(market, flags, price, size, feeCap));
    return slot;
  }

  /** Changes an order's price and size. `reserveChange` is in scaled base units, and may be negative. */
  replace(
    slot: number,
    { price, size, reserveChange }: { readonly price: number; readonly size: number; readonly reserveChange: number },
  ): void {
    const words = this.records.prepare(slot);
    const at = recordOffset(slot);
    const sizeBefore = words[at + ORDER.size] as number;
    words[at + ORDER.price] = price;
    words[at + ORDER.size] = size;
    if (words[at + ORDER.base] === 0) this.#resize(slot, sizeBefore, size);
    else this.#reserve(slot, reserveChange);
  }

  /** Ends an order and releases its reserved funds. */
  end(slot: number, reason: number): void {
    if (this.records.get(slot, ORDER.base) === 0) this.#resize(slot, this.records.get(slot, ORDER.size), 0);
    else this.#reserve(slot, -this.reserveOf(slot));
    this.lists.unlink(slot);
    this.records.set(slot, ORDER.reason, reason);
    this.records.end(slot);
  }

  /** Scaled base units that an order may have to pay: of the base asset for a sale, otherwise of the quote asset, the highest fee
   *  included. */
  reserveFor(market: number, flags: number, price: number, size: number, feeCap = this.#fees.cap): number {
    if (size === 0) return 0;
    const { table } = this.#markets;
    if (table.word(market, MARKET.clearing) !== 0) return 0;
    if ((flags & ORDER_OPTIONS.sell) !== 0) return size * table.integer(market, MARKET.lot);
    const notional = price * size * table.integer(market, MARKET.tickValue);
    return notional + mulDivCeil(notional, this.#fees.ppmMaxUnder(feeCap), PPM);
  }

  feeCapOf(slot: number): number {
    return this.records.get(slot, ORDER.feeCap);
  }

  reserveOf(slot: number): number {
    const words = this.records.table.words(slot);
    const at = recordOffset(slot);
    const { market, flags, price, size } = ORDER;
    return this.reserveFor(
      words[at + market] as number,
      words[at + flags] as number,
      words[at + price] as number,
      words[at + size] as number,
      words[at + ORDER.feeCap] as number,
    );
  }

  /** Slot of the holding that the order pays from. */
  #payingHolding(slot: number): number {
    const words = this.records.table.words(slot);
    const at = recordOffset(slot);
    const isSell = ((words[at + ORDER.flags] as number) & ORDER_OPTIONS.sell) !== 0;
    return words[at + (isSell ? ORDER.base : ORDER.quote)] as number;
  }

  /** Rebuilds the index and the lists of a loaded table. */
  rebuild(): boolean {
    if (!this.records.rebuild()) return false;
    for (let slot = 1; slot < this.records.table.count; slot++) {
      if (this.records.get(slot, ORDER.status) !== STATUS.free) this.lists.link(slot);
    }
    return true;
  }

  /** X84: reports a change of an order's open size, other than by a trade, to its clearing. */
  #resize(slot: number, from: number, to: number): void {
    const flags = this.records.get(slot, ORDER.flags);
    if (from === to || isUnreserved(flags)) return;
    const subaccount = this.records.get(slot, ORDER.subaccount);
    const market = this.records.get(slot, ORDER.market);
    const clearing = this.#clearings.of(market);
    if (to > from) clearing?.reserve(subaccount, market, flags, to - from, from === 0);
    else clearing?.release(subaccount, market, flags, from - to, to === 0);
  }

  #reserve(slot: number, grains: number): void {
    if (grains !== 0) this.#holdings.change(this.#payingHolding(slot), -grains, grains);
  }
}
