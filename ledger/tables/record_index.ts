/** Key → slot by open addressing with linear probing over typed arrays. Rebuilt from the table on restore; never hashed (L13).
 *
 *  Anyone may choose account ids, so the hash is keyed: Carter–Wegman, Σ kᵢ·xᵢ mod 2^31 − 1 over the key's 16-bit halves, universal for
 *  whoever does not know the keys. The composition root passes secret random bytes; the keys change no result and no root. */

import { sha256 } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import { concatBytes } from "../../types/bytes.ts";
import { type RecordTable, recordOffset } from "./record_table.ts";

const PRIME = 0x7fff_ffff;
const CELLS_MIN = 1_024;
const CELL_WORDS = 2;

export class RecordIndex {
  readonly #table: RecordTable;
  readonly #keyWords: number;
  /** Two multipliers for each key word: low half, high half. */
  readonly #multipliers: Float64Array;
  /** Each cell holds a slot (0 if empty) next to its hash, so that a lookup costs one cache miss. */
  #cells = new Int32Array(CELLS_MIN * CELL_WORDS);
  #count = 0;

  constructor(options: { readonly table: RecordTable; readonly keyWords: number; readonly seed: Uint8Array }) {
    this.#table = options.table;
    this.#keyWords = options.keyWords;
    this.#multipliers = multipliersOf(options.seed, 2 * options.keyWords);
  }

  /** Records in the index. */
  get count(): number {
    return this.#count;
  }

  /** Slot of the record with the key at the start of `key`; 0 when there is none. */
  find(key: Uint32Array): number {
    const cells = this.#cells;
    const mask = cells.length - 1;
    const hash = this.#hash(key, 0);
    for (let cell = homeOf(hash, mask); ; cell = (cell + CELL_WORDS) & mask) {
      const slot = cells[cell] as number;
      if (slot === 0) return 0;
      if (cells[cell + 1] === hash && this.#hasKey(slot, key)) return slot;
    }
  }

  /** Adds a record whose key is already written and not present. */
  insert(slot: number): void {
    if (2 * CELL_WORDS * (this.#count + 1) > this.#cells.length) this.#grow();
    this.#place(slot, this.#hash(this.#table.words(slot), recordOffset(slot)));
    this.#count++;
  }

  /** Removes a record whose key is still written; closes the gap, so that no tombstones pile up. */
  remove(slot: number): void {
    const cells = this.#cells;
    const mask = cells.length - 1;
    let gap = homeOf(this.#hash(this.#table.words(slot), recordOffset(slot)), mask);
    while (cells[gap] !== slot) {
      assert(cells[gap] !== 0, "a record that is removed is in the index");
      gap = (gap + CELL_WORDS) & mask;
    }
    for (let cell = (gap + CELL_WORDS) & mask; cells[cell] !== 0; cell = (cell + CELL_WORDS) & mask) {
      const home = homeOf(cells[cell + 1] as number, mask);
      if (((cell - home) & mask) < ((cell - gap) & mask)) continue;
      cells[gap] = cells[cell] as number;
      cells[gap + 1] = cells[cell + 1] as number;
      gap = cell;
    }
    cells[gap] = 0;
    this.#count--;
  }

  #hasKey(slot: number, key: Uint32Array): boolean {
    const words = this.#table.words(slot);
    const at = recordOffset(slot);
    for (let word = 0; word < this.#keyWords; word++) if (words[at + word] !== key[word]) return false;
    return true;
  }

  /** A key has at most 24 words, and the sum stays below 48 · 2^47 < 2^53, so it is exact. */
  #hash(words: Uint32Array, at: number): number {
    const multipliers = this.#multipliers;
    let sum = 0;
    for (let word = 0; word < this.#keyWords; word++) {
      const value = words[at + word] as number;
      sum += (multipliers[2 * word] as number) * (value & 0xffff) + (multipliers[2 * word + 1] as number) * (value >>> 16);
    }
    const high = Math.floor(sum / 0x8000_0000);
    const folded = high + (sum - high * 0x8000_0000);
    return (folded >= PRIME ? folded - PRIME : folded) | 0;
  }

  #place(slot: number, hash: number): void {
    const cells = this.#cells;
    const mask = cells.length - 1;
    let cell = homeOf(hash, mask);
    while (cells[cell] !== 0) cell = (cell + CELL_WORDS) & mask;
    cells[cell] = slot;
    cells[cell + 1] = hash;
  }

  #grow(): void {
    const cells = this.#cells;
    this.#cells = new Int32Array(2 * cells.length);
    for (let cell = 0; cell < cells.length; cell += CELL_WORDS) {
      const slot = cells[cell] as number;
      if (slot !== 0) this.#place(slot, cells[cell + 1] as number);
    }
  }
}

/** The cell at which the search begins. */
const homeOf = (hash: number, mask: number): number => (hash << 1) & mask;

/** Multipliers below 2^31 − 1, from SHA-256(seed ‖ counter). */
function multipliersOf(seed: Uint8Array, count: number): Float64Array {
  const multipliers = new Float64Array(count);
  for (let index = 0; index < count; index++) {
    const digest = sha256(concatBytes([seed, Uint8Array.of(index)]));
    multipliers[index] = new DataView(digest.buffer, digest.byteOffset).getUint32(0, true) % PRIME;
  }
  return multipliers;
}
