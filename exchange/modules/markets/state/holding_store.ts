/** A subaccount's balance in each asset (X9), split into free and reserved, and its recent trading volume (X27). The holdings of a
 *  subaccount form a linked list, so that its owner can prove all of them. Callers check funds; market_checks.ts verifies the result
 *  after each block. */

import { readInteger, writeInteger } from "../../../../ledger/bank/amounts.ts";
import { RecordStore, type StoreOptions } from "../../../../ledger/tables/record_store.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import { MARKET_DEPTHS } from "../limits.ts";
import { HOLDING, MARKETS_META, SUBACCOUNT } from "./market_layout.ts";

export class HoldingStore {
  readonly records: RecordStore;
  /** X115: set for a block in which a module watches assets. It is called before the sum of free and reserved changes. */
  listener: ((slot: number) => void) | undefined;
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

  /** The slot of a holding; 0 if the subaccount never held the asset. */
  find(subaccount: number, asset: number): number {
    this.#key[HOLDING.subaccount] = subaccount;
    this.#key[HOLDING.asset] = asset;
    return this.records.find(this.#key);
  }

  /** Returns the slot of a holding, and creates the holding if there is none. */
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

  /** Adds to the free and the reserved balance. Negative amounts subtract. */
  change(slot: number, free: number, reserved: number): void {
    if (this.listener !== undefined && free + reserved !== 0) this.listener(slot);
    const words = this.records.prepare(slot);
    const at = recordOffset(slot);
    writeInteger(words, at + HOLDING.free, readInteger(words, at + HOLDING.free) + free);
    if (reserved !== 0) writeInteger(words, at + HOLDING.reserved, readInteger(words, at + HOLDING.reserved) + reserved);
  }

  /** X27: the larger of the volumes of this 30-day period and the previous one. */
  volumeIn(slot: number, period: number): number {
    const words = this.records.table.words(slot);
    const at = recordOffset(slot);
    const volume = readInteger(words, at + HOLDING.volume);
    const age = period - (words[at + HOLDING.period] as number);
    if (age === 0) return Math.max(volume, readInteger(words, at + HOLDING.volumeBefore));
    return age === 1 ? volume : 0;
  }

  /** X239: the same for a subaccount that may have no holding. */
  volumeOf(subaccount: number, asset: number, period: number): number {
    const slot = this.find(subaccount, asset);
    return slot === 0 ? 0 : this.volumeIn(slot, period);
  }

  addVolume(slot: number, period: number, notional: number): void {
    const words = this.records.prepare(slot);
    const at = recordOffset(slot);
    let volume = readInteger(words, at + HOLDING.volume);
    const age = period - (words[at + HOLDING.period] as number);
    if (age !== 0) {
      writeInteger(words, at + HOLDING.volumeBefore, age === 1 ? volume : 0);
      words[at + HOLDING.period] = period;
      volume = 0;
    }
    writeInteger(words, at + HOLDING.volume, Math.min(volume + notional, Number.MAX_SAFE_INTEGER));
  }
}
