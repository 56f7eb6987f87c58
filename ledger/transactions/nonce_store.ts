/** Nonce windows (L3). For each sender, a bitmap records which nonces of [base, base + 256) are used. Lower nonces can never be used, so
 *  no transaction runs twice, and up to 256 may be in flight in any order. A window outlives its account and is found again by the
 *  sender's id. */

import { assert } from "../../types/assert.ts";
import { copyWords, readInteger, writeInteger } from "../bank/amounts.ts";
import { NONCE_WINDOW, TABLE_DEPTHS } from "../limits.ts";
import type { HashBatch } from "../tables/hash_batch.ts";
import { RecordIndex } from "../tables/record_index.ts";
import { ID_WORDS, SENDER } from "../tables/record_layout.ts";
import { RecordTable, recordOffset } from "../tables/record_table.ts";
import type { Undoable, UndoLog } from "../tables/undo_log.ts";

const ACTION_ADDED = 1;

export type NonceResult = "fresh" | "tooOld" | "replayed" | "tooFar";

export class NonceStore implements Undoable {
  readonly table: RecordTable;
  readonly #index: RecordIndex;
  readonly #undo: UndoLog;
  readonly #id = new Uint32Array(ID_WORDS);

  constructor({ batch, undo, seed }: { readonly batch: HashBatch; readonly undo: UndoLog; readonly seed: Uint8Array }) {
    this.table = new RecordTable({ depth: TABLE_DEPTHS.senders, batch, keepsBefore: false });
    this.#index = new RecordIndex({ table: this.table, keyWords: ID_WORDS, seed });
    this.#undo = undo;
  }

  /** A sender without a record (slot 0) has used nothing; its window begins at 0. */
  validate(slot: number, nonce: number): NonceResult {
    const words = this.table.words(slot);
    const at = recordOffset(slot);
    const base = readInteger(words, at + SENDER.base);
    if (nonce < base) return "tooOld";
    if (nonce >= base + 2 * NONCE_WINDOW) return "tooFar";
    if (nonce >= base + NONCE_WINDOW) return "fresh";
    return (words[at + bitmapWord(nonce)] as number) & bitOf(nonce) ? "replayed" : "fresh";
  }

  /** The slot of this id's nonce window, whether its account is open or not; 0 if it has none. */
  find(sender: Uint32Array): number {
    return this.#index.find(sender);
  }

  /** A record for a sender's first transaction. */
  add(sender: Uint32Array, from: number): number {
    const slot = this.table.append();
    this.#undo.saveAction(this, ACTION_ADDED, slot);
    copyWords(this.table.prepare(slot), recordOffset(slot), sender, from, ID_WORDS);
    this.#index.insert(slot);
    return slot;
  }

  /** Marks a fresh nonce as used; one above the window slides the window up to it. */
  use(slot: number, nonce: number): void {
    assert(slot !== 0, "the reserved record keeps no nonces");
    this.#undo.saveRecord(this.table, slot);
    const words = this.table.prepare(slot);
    const at = recordOffset(slot);
    const base = readInteger(words, at + SENDER.base);
    if (nonce >= base + NONCE_WINDOW) {
      for (let entering = base + NONCE_WINDOW; entering <= nonce; entering++) {
        const word = at + bitmapWord(entering);
        words[word] = (words[word] as number) & ~bitOf(entering);
      }
      writeInteger(words, at + SENDER.base, nonce - NONCE_WINDOW + 1);
    }
    const word = at + bitmapWord(nonce);
    words[word] = (words[word] as number) | bitOf(nonce);
  }

  /** AK6: of the id at `from`. An id without a record has 0. */
  keyChangesOf(words: Uint32Array, from: number): number {
    copyWords(this.#id, 0, words, from, ID_WORDS);
    return this.table.word(this.find(this.#id), SENDER.keyChanges);
  }

  /** An id without a record has never signed, so it has granted nothing that a change must end. */
  countKeyChange(sender: Uint32Array): void {
    const slot = this.find(sender);
    if (slot === 0) return;
    this.#undo.saveRecord(this.table, slot);
    this.table.prepare(slot)[recordOffset(slot) + SENDER.keyChanges] = this.table.word(slot, SENDER.keyChanges) + 1;
  }

  undo(_action: number, slot: number): void {
    this.#index.remove(slot);
    this.table.removeNewest();
  }

  /** Rebuilds the index of a loaded table. Returns false if an id appears twice. */
  rebuild(): boolean {
    const id = new Uint32Array(ID_WORDS);
    for (let slot = 1; slot < this.table.count; slot++) {
      copyWords(id, 0, this.table.words(slot), recordOffset(slot), ID_WORDS);
      if (this.#index.find(id) !== 0) return false;
      this.#index.insert(slot);
    }
    return true;
  }

  /** Words of the sender's id. */
  idOf(slot: number): Uint32Array {
    return this.table.words(slot).slice(recordOffset(slot), recordOffset(slot) + ID_WORDS);
  }

  /** The lowest nonce still usable, and those above it that are used, ascending. */
  window(slot: number): { readonly base: number; readonly used: readonly number[] } {
    const words = this.table.words(slot);
    const at = recordOffset(slot);
    const base = readInteger(words, at + SENDER.base);
    const used: number[] = [];
    for (let nonce = base; nonce < base + NONCE_WINDOW; nonce++) {
      if ((words[at + bitmapWord(nonce)] as number) & bitOf(nonce)) used.push(nonce);
    }
    return { base, used };
  }
}

const bitmapWord = (nonce: number): number => SENDER.bitmap + ((nonce % NONCE_WINDOW) >>> 5);
const bitOf = (nonce: number): number => 1 << (nonce % 32);
