/** A table whose records are found by key and reused through a free list (X5). A record is freed only at the end of the block in which it
 *  ends, so a slot has one meaning within a block. The owner defines the layout. */

import { copyWords, writeInteger } from "../bank/amounts.ts";
import { type HashBatch, NodeList } from "./hash_batch.ts";
import type { MetaRecord } from "./meta_record.ts";
import { RecordIndex } from "./record_index.ts";
import { POOLED, RECORD_STATUS, RECORD_WORDS } from "./record_layout.ts";
import { RecordTable, recordOffset } from "./record_table.ts";
import type { Undoable, UndoLog } from "./undo_log.ts";

const ACTION_APPENDED = 1;
const ACTION_INDEXED = 2;
const ACTION_UNINDEXED = 3;

/** A power of two. */
const RECENT_SLOTS = 1_024;

export interface StoreOptions {
  readonly batch: HashBatch;
  readonly undo: UndoLog;
  readonly seed: Uint8Array;
  readonly meta: MetaRecord;
}

export interface StoreLayout {
  readonly depth: number;
  /** 0: the records have no key and are addressed by slot. */
  readonly keyWords: number;
  /** The word of the meta record that holds the head of the free list. */
  readonly freeHead: number;
  /** The number of leading words that a free record keeps until it is reused. */
  readonly keptWords?: number;
}

export class RecordStore implements Undoable {
  readonly table: RecordTable;
  readonly #layout: StoreLayout;
  readonly #index: RecordIndex;
  readonly #undo: UndoLog;
  readonly #meta: MetaRecord;
  /** By the low bits of a slot: the slot that was last saved to the undo log, and in which period. A trade changes each of its records
   *  several times, and a market's whole step is one scope (X47). */
  readonly #savedSlots = new Uint32Array(RECENT_SLOTS);
  readonly #savedPeriods = new Float64Array(RECENT_SLOTS);

  constructor({ batch, undo, seed, meta }: StoreOptions, layout: StoreLayout) {
    this.table = new RecordTable({ depth: layout.depth, batch, keepsBefore: true });
    this.#index = new RecordIndex({ table: this.table, keyWords: layout.keyWords, seed });
    this.#layout = layout;
    this.#undo = undo;
    this.#meta = meta;
  }

  /** Records in use. */
  get count(): number {
    return this.#layout.keyWords === 0 ? this.table.count - 1 : this.#index.count;
  }

  /** Slot of the record with this key; 0 when there is none. */
  find(key: Uint32Array): number {
    return this.#index.find(key);
  }

  /** Adds a record for a key that has none. It is zero except for the key and the status. */
  add(key: Uint32Array, status: number = RECORD_STATUS.open): number {
    const slot = this.#take();
    const words = this.table.prepare(slot);
    const at = recordOffset(slot);
    copyWords(words, at, key, 0, this.#layout.keyWords);
    words[at + POOLED.status] = status;
    if (this.#layout.keyWords === 0) return slot;
    this.#index.insert(slot);
    this.#undo.saveAction(this, ACTION_INDEXED, slot);
    return slot;
  }

  /** Removes a record from the index. Its content stays until the end of the block. */
  end(slot: number): void {
    this.#index.remove(slot);
    this.#undo.saveAction(this, ACTION_UNINDEXED, slot);
    this.set(slot, POOLED.status, RECORD_STATUS.ended);
  }

  get(slot: number, word: number): number {
    return this.table.word(slot, word);
  }

  getInteger(slot: number, word: number): number {
    return this.table.integer(slot, word);
  }

  set(slot: number, word: number, value: number): void {
    this.prepare(slot)[recordOffset(slot) + word] = value;
  }

  setInteger(slot: number, word: number, value: number): void {
    writeInteger(this.prepare(slot), recordOffset(slot) + word, value);
  }

  /** Call before each change of a record; returns the page to write to. */
  prepare(slot: number): Uint32Array {
    if (this.#undo.isOpen) this.#save(slot);
    return this.table.prepare(slot);
  }

  #save(slot: number): void {
    const at = slot & (RECENT_SLOTS - 1);
    const { period } = this.#undo;
    if (this.#savedSlots[at] === slot && this.#savedPeriods[at] === period) return;
    this.#savedSlots[at] = slot;
    this.#savedPeriods[at] = period;
    this.#undo.saveRecord(this.table, slot);
  }

  undo(action: number, slot: number): void {
    if (action === ACTION_APPENDED) this.table.removeNewest();
    else if (action === ACTION_INDEXED) this.#index.remove(slot);
    else this.#index.insert(slot);
  }

  /** Frees what ended in this block, in ascending order of slots. */
  releaseEnded(): void {
    const { dirty } = this.table;
    const ended = new NodeList();
    for (let index = 0; index < dirty.count; index++) {
      const slot = dirty.items[index] as number;
      if (slot < this.table.count && this.get(slot, POOLED.status) === RECORD_STATUS.ended) ended.push(slot);
    }
    const { freeHead, keptWords = 0 } = this.#layout;
    for (const slot of ended.items.subarray(0, ended.count).sort()) {
      const words = this.table.prepare(slot);
      const at = recordOffset(slot);
      // `fill` costs more to call than this loop to run.
      for (let word = at + keptWords, end = at + RECORD_WORDS; word < end; word++) words[word] = 0;
      words[at + POOLED.nextFree] = this.#meta.get(freeHead);
      this.#meta.set(freeHead, slot);
    }
  }

  /** Rebuilds the index of a loaded table. Returns false if a key appears twice, or if the free list does not hold exactly the free
   *  records. */
  rebuild(): boolean {
    const { table } = this;
    const { keyWords } = this.#layout;
    const key = new Uint32Array(keyWords);
    let free = 0;
    for (let slot = 1; slot < table.count; slot++) {
      if (this.get(slot, POOLED.status) === RECORD_STATUS.free) {
        free++;
        continue;
      }
      if (keyWords === 0) continue;
      copyWords(key, 0, table.words(slot), recordOffset(slot), keyWords);
      if (this.#index.find(key) !== 0) return false;
      this.#index.insert(slot);
    }
    for (let slot = this.#meta.get(this.#layout.freeHead); slot !== 0; slot = this.get(slot, POOLED.nextFree)) {
      if (slot >= table.count || free-- === 0 || this.get(slot, POOLED.status) !== RECORD_STATUS.free) return false;
    }
    return free === 0;
  }

  #take(): number {
    const { freeHead } = this.#layout;
    const slot = this.#meta.get(freeHead);
    if (slot === 0) {
      const appended = this.table.append();
      this.#undo.saveAction(this, ACTION_APPENDED, appended);
      return appended;
    }
    const words = this.prepare(slot);
    const at = recordOffset(slot);
    this.#meta.set(freeHead, words[at + POOLED.nextFree] as number);
    // X5: the rest is zero already, or is the key, which is written next.
    words[at + POOLED.nextFree] = 0;
    return slot;
  }
}
