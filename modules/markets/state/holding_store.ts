/** What subaccounts have of each asset (X9): free, and reserved for open orders; and how much they have traded lately (X27). Each holding names the next one of its
 *  subaccount, so that an owner can prove all of them. Never asks whether money is there: callers have checked, and the checks after each block watch. */

import { readInteger, writeInteger } from "../../../ledger/bank/amounts.ts";
import { RecordStore, type StoreOptions } from "../../../ledger/tables/record_store.ts";
import { recordOffset } from "../../../ledger/tables/record_table.ts";
import { MARKET_DEPTHS } from "../limits.ts";
import { HOLDING, MARKETS_META, SUBACCOUNT } from "./market_layout.ts";

export class HoldingStore {
  readonly records: RecordStore;
  readonly #subaccounts: RecordStore;
  readonly #key = new Uint32Array(HOLDING.keyWords);

  constructor(options: StoreOptions, subaccounts: RecordStore) {
    this.records = new RecordStore(options, {
      depth: MARKET_DEPTHS.holdings,
      keyWords: HOLDING.keyWords,
      freeHead: MARKETS_META.freeHolding,
    });
    this.#subaccounts = subaccounts;
  }

  /** 0: the subaccount never had any of it. */
  find(subaccount: number, asset: number): number {
    this.#key[HOLDING.subaccount] = subaccount;
    this.#key[HOLDING.asset] = asset;
    return this.records.find(this.#key);
  }

  /** The holding, opened where there is none. */
  open(subaccount: number, asset: number): number {
    const found = this.find(subaccount, asset);
    if (found !== 0) return found;
    const slot = this.records.add(this.#key);
    this.records.set(slot, HOLDING.next, this.#subaccounts.get(subaccount, SUBACCOUNT.holding));
    this.#subaccounts.set(subaccount, SUBACCOUNT.holding, slot);
    return slot;
  }

  firstOf(subaccount: number): number {
    return this.#subaccounts.get(subaccount, SUBACCOUNT.holding);
  }

  next(slot: number): number {
    return this.records.get(slot, HOLDING.next);
  }

  free(slot: number): number {
    return this.records.getInteger(slot, HOLDING.free);
  }

  reserved(slot: number): number {
    return this.records.getInteger(slot, HOLDING.reserved);
  }

  /** Adds to what is free and to what is reserved; below zero: takes away. */
  change(slot: number, free: number, reserved: number): void {
    const words = this.records.prepare(slot);
    const at = recordOffset(slot);
    writeInteger(words, at + HOLDING.free, readInteger(words, at + HOLDING.free) + free);
    if (reserved !== 0) writeInteger(words, at + HOLDING.reserved, readInteger(words, at + HOLDING.reserved) + reserved);
  }

  /** X27: traded in this period of 30 days or in the one before, whichever is more. */
  volumeIn(slot: number, period: number): number {
    const words = this.records.table.words(slot);
    const at = recordOffset(slot);
    const volume = readInteger(words, at + HOLDING.volume);
    const age = period - (words[at + HOLDING.period] as number);
    if (age === 0) return Math.max(volume, readInteger(words, at + HOLDING.volumeBefore));
    return age === 1 ? volume : 0;
  }

  addVolume(slot: number, period: number, value: number): void {
    const words = this.records.prepare(slot);
    const at = recordOffset(slot);
    let volume = readInteger(words, at + HOLDING.volume);
    const age = period - (words[at + HOLDING.period] as number);
    if (age !== 0) {
      writeInteger(words, at + HOLDING.volumeBefore, age === 1 ? volume : 0);
      words[at + HOLDING.period] = period;
      volume = 0;
    }
    writeInteger(words, at + HOLDING.volume, Math.min(volume + value, Number.MAX_SAFE_INTEGER));
  }
}
