/** The entries of one declared table in a RecordTable, under the undo log (MK9, MK10). It checks no argument and counts no work.
 *
 *  Unlike a RecordStore it reuses a deleted entry at once, so a handler that deletes from a full table can insert again, and it keeps
 *  the head of the free list in slot 0, so a table is all that a snapshot has to carry. */

import type { TableApi } from "../../types/modules/declaration.ts";
import { compareTableKeys, ENTRY_STATUS, type TableLayout, tableLayoutOf } from "../../types/modules/table_layout.ts";
import { copyWords } from "../bank/amounts.ts";
import type { HashBatch } from "../tables/hash_batch.ts";
import { KeyOrder } from "../tables/key_order.ts";
import { RecordIndex } from "../tables/record_index.ts";
import { RECORD_WORDS } from "../tables/record_layout.ts";
import { RecordTable, recordOffset } from "../tables/record_table.ts";
import type { Undoable, UndoLog } from "../tables/undo_log.ts";

const ACTION_APPENDED = 1;
const ACTION_INDEXED = 2;
const ACTION_UNINDEXED = 3;
const HEADER = 0;

export interface EntryStoreOptions {
  readonly batch: HashBatch;
  readonly undo: UndoLog;
  readonly seed: Uint8Array;
}

export class EntryStore implements Undoable {
  readonly api: TableApi;
  readonly layout: TableLayout;
  readonly table: RecordTable;
  readonly #index: RecordIndex;
  /** Undefined: the table is not ordered. */
  readonly #order: KeyOrder | undefined;
  readonly #undo: UndoLog;
  readonly #key: Uint32Array;

  constructor(api: TableApi, { batch, undo, seed }: EntryStoreOptions) {
    const layout = tableLayoutOf(api);
    const { keyWords, keyOrder } = layout;
    const table = new RecordTable({ depth: layout.treeDepth, batch, keepsBefore: false });
    const compare = (_: RecordTable, slot: number, key: Uint32Array): number =>
      compareTableKeys(keyOrder, table.words(slot), recordOffset(slot), key);
    this.api = api;
    this.layout = layout;
    this.table = table;
    this.#index = new RecordIndex({ table, keyWords, seed });
    this.#order = api.ordered ? new KeyOrder(table, { keyWords, compare }) : undefined;
    this.#undo = undo;
    this.#key = new Uint32Array(keyWords);
  }

  get count(): number {
    return this.#index.count;
  }

  find(key: Uint32Array): number {
    return this.#index.find(key);
  }

  /** Does an entry start at this slot, whether used or free? */
  isEntryStart(slot: number): boolean {
    return slot > HEADER && slot < this.table.count && (slot - 1) % this.layout.recordsPerEntry === 0;
  }

  isUsed(slot: number): boolean {
    return this.isEntryStart(slot) && this.word(slot, this.layout.status) === ENTRY_STATUS.used;
  }

  /** The entry with the greatest key below `key`; the header if there is none, or if the table is not ordered. */
  predecessor(key: Uint32Array): number {
    return this.#order?.predecessor(key) ?? HEADER;
  }

  next(slot: number): number {
    return this.word(slot, this.layout.next);
  }

  /** A word of the entry, counted from the start of its key. */
  word(slot: number, word: number): number {
    return this.table.word(slot + Math.floor(word / RECORD_WORDS), word % RECORD_WORDS);
  }

  setWord(slot: number, word: number, value: number): void {
    const record = slot + Math.floor(word / RECORD_WORDS);
    this.#prepare(record)[recordOffset(record) + (word % RECORD_WORDS)] = value;
  }

  readKey(slot: number, target: Uint32Array, at: number): void {
    copyWords(target, at, this.table.words(slot), recordOffset(slot), this.layout.keyWords);
  }

  readValue(slot: number, target: Uint32Array, at: number): void {
    for (let word = 0; word < this.api.value.words; word++) target[at + word] = this.word(slot, this.layout.value + word);
  }

  writeValue(slot: number, source: Uint32Array, at: number): void {
    const end = at + this.api.value.words;
    for (let record = slot, first = this.layout.value, from = at; from < end; record++, first = 0) {
      const count = Math.min(RECORD_WORDS - first, end - from);
      copyWords(this.#prepare(record), recordOffset(record) + first, source, from, count);
      from += count;
    }
  }

  /** `readValue` for long values. An entry's records are adjacent, except at the end of one of the table's pages. */
  copyValue(slot: number, target: Uint32Array, at: number): void {
    const from = recordOffset(slot) + this.layout.value;
    const head = this.table.words(slot).subarray(from, from + this.api.value.words);
    target.set(head, at);
    const left = this.api.value.words - head.length;
    if (left > 0) target.set(this.table.words(slot + this.layout.recordsPerEntry - 1).subarray(0, left), at + head.length);
  }

  /** `writeValue` that saves and hashes only the records that differ. Returns their number. */
  patchValue(slot: number, source: Uint32Array, at: number): number {
    const end = at + this.api.value.words;
    let changed = 0;
    for (let record = slot, first = this.layout.value, from = at; from < end; record++, first = 0) {
      const count = Math.min(RECORD_WORDS - first, end - from);
      const words = this.table.words(record);
      const to = recordOffset(record) + first;
      let same = 0;
      while (same < count && words[to + same] === source[from + same]) same++;
      if (same < count) {
        copyWords(this.#prepare(record), to, source, from, count);
        changed++;
      }
      from += count;
    }
    return changed;
  }

  /** Adds an entry with a zero value. The caller has checked that the key is new and the table is not full. */
  add(key: Uint32Array): number {
    const { keyWords, next, status } = this.layout;
    const slot = this.#take();
    const words = this.#prepare(slot);
    const at = recordOffset(slot);
    copyWords(words, at, key, 0, keyWords);
    words[at + status] = ENTRY_STATUS.used;
    words[at + next] = 0;
    if (this.#order !== undefined) {
      const before = this.#order.predecessor(key);
      words[at + next] = this.next(before);
      this.setWord(before, next, slot);
    }
    this.#insert(slot);
    this.#undo.saveAction(this, ACTION_INDEXED, slot);
    return slot;
  }

  remove(slot: number): void {
    const { next, status, recordsPerEntry } = this.layout;
    if (this.#order !== undefined) {
      this.readKey(slot, this.#key, 0);
      this.setWord(this.#order.predecessor(this.#key), next, this.next(slot));
    }
    this.#unindex(slot);
    // Saved before the records, so that a rollback has restored the key when it indexes the entry again.
    this.#undo.saveAction(this, ACTION_UNINDEXED, slot);
    for (let record = slot; record < slot + recordsPerEntry; record++) {
      this.#prepare(record).fill(0, recordOffset(record), recordOffset(record) + RECORD_WORDS);
    }
    this.setWord(slot, next, this.word(HEADER, status));
    this.setWord(HEADER, status, slot);
  }

  undo(action: number, slot: number): void {
    if (action === ACTION_APPENDED) this.table.removeNewest();
    else if (action === ACTION_INDEXED) this.#unindex(slot);
    else this.#insert(slot);
  }

  /** Indexes a loaded table. Returns false if a key appears twice, or if the free list or the order of keys is broken. */
  rebuild(): boolean {
    const { recordsPerEntry, status } = this.layout;
    const entries = (this.table.count - 1) / recordsPerEntry;
    if (!Number.isInteger(entries) || entries > this.layout.entriesMax) return false;
    for (let slot = 1; slot < this.table.count; slot += recordsPerEntry) {
      if (!this.isUsed(slot)) continue;
      this.readKey(slot, this.#key, 0);
      if (this.find(this.#key) !== 0) return false;
      this.#index.insert(slot);
    }
    let free = entries - this.count;
    for (let slot = this.word(HEADER, status); slot !== 0; slot = this.next(slot)) {
      if (free-- === 0 || !this.isEntryStart(slot) || this.isUsed(slot)) return false;
    }
    return free === 0 && (this.#order === undefined || this.#rebuildOrder(this.#order));
  }

  #rebuildOrder(order: KeyOrder): boolean {
    const { table, layout } = this;
    let linked = 0;
    for (let slot = this.next(HEADER); slot !== 0; slot = this.next(slot)) {
      if (!this.isUsed(slot)) return false;
      if (linked++ > 0 && compareTableKeys(layout.keyOrder, table.words(slot), recordOffset(slot), this.#key) <= 0) return false;
      this.readKey(slot, this.#key, 0);
      order.append(slot);
    }
    return linked === this.count;
  }

  #take(): number {
    const free = this.word(HEADER, this.layout.status);
    if (free !== 0) {
      this.setWord(HEADER, this.layout.status, this.next(free));
      return free;
    }
    const slot = this.table.count;
    for (let record = 0; record < this.layout.recordsPerEntry; record++) this.#undo.saveAction(this, ACTION_APPENDED, this.table.append());
    return slot;
  }

  #insert(slot: number): void {
    this.#index.insert(slot);
    this.#order?.insert(slot);
  }

  #unindex(slot: number): void {
    this.#index.remove(slot);
    this.#order?.remove(slot);
  }

  #prepare(record: number): Uint32Array {
    this.#undo.saveRecord(this.table, record);
    return this.table.prepare(record);
  }
}
