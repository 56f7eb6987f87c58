/** Remembers tens of thousands of transaction hashes, each under an index (Y5). They are stored in typed arrays, which the garbage
 *  collector need not trace and in which a failed lookup touches little memory. Lookups are exact: whole hashes are compared. A hash is
 *  given as text, or in place (the methods that end in `At`). */

import { assert } from "../assert.ts";
import { hexWordAt } from "../bytes.ts";
import { bucketMultipliers, bucketTermOf, type HashColumn, type HashWords, WORD_DIGITS, HASH_WORDS as WORDS } from "./hash_column.ts";
import type { RecentSet } from "./recent_set.ts";

export { useBucketSecret } from "./hash_column.ts";

const CAPACITY_MIN = 16;

/** Indices count from 0 in order of arrival, but that of a removed hash is given out again. */
export class HashList<T extends string> implements HashWords {
  readonly #multipliers = bucketMultipliers();
  #words = new Int32Array(WORDS * CAPACITY_MIN);
  /** The newest entry of each bucket, and each entry's predecessor in its bucket. Entries count from 1, so that 0 means none. */
  #newest = new Int32Array(2 * CAPACITY_MIN);
  #before = new Int32Array(CAPACITY_MIN);
  /** The entry that was removed last. Removed entries are chained through `#before`. */
  #removed = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Returns -1 if the hash is absent. */
  indexOf(hash: T): number {
    if (this.#size === 0 || hash.length !== WORDS * WORD_DIGITS) return -1;
    const first = hexWordAt(hash, 0);
    const words = this.#words;
    const bucket = this.#bucketOf(first, hexWordAt(hash, WORD_DIGITS));
    for (let entry = this.#newest[bucket] as number; entry !== 0; entry = this.#before[entry - 1] as number) {
      const at = WORDS * (entry - 1);
      if (words[at] !== first) continue;
      let word = 1;
      while (word < WORDS && words[at + word] === hexWordAt(hash, WORD_DIGITS * word)) word++;
      if (word === WORDS) return entry - 1;
    }
    return -1;
  }

  indexAt(column: HashColumn, position: number): number {
    if (this.#size === 0) return -1;
    const words = this.#words;
    const bucket = this.#bucketOf(column.wordAt(position, 0), column.wordAt(position, 1));
    for (let entry = this.#newest[bucket] as number; entry !== 0; entry = this.#before[entry - 1] as number) {
      let word = 0;
      while (word < WORDS && words[WORDS * (entry - 1) + word] === column.wordAt(position, word)) word++;
      if (word === WORDS) return entry - 1;
    }
    return -1;
  }

  /** Returns false if the hash is already present, in which case it keeps its index. */
  add(hash: T): boolean {
    if (this.indexOf(hash) >= 0) return false;
    this.insert(hash);
    return true;
  }

  addAt(column: HashColumn, position: number): boolean {
    if (this.indexAt(column, position) >= 0) return false;
    this.insertAt(column, position);
    return true;
  }

  /** Adds a hash that is known to be absent, and returns its index. */
  insert(hash: T): number {
    assert(hash.length === WORDS * WORD_DIGITS, "a hash has 64 digits");
    const index = this.#take();
    const words = this.#words;
    for (let word = 0; word < WORDS; word++) words[WORDS * index + word] = hexWordAt(hash, WORD_DIGITS * word);
    this.#link(index);
    return index;
  }

  insertAt(column: HashColumn, position: number): number {
    const index = this.#take();
    const words = this.#words;
    for (let word = 0; word < WORDS; word++) words[WORDS * index + word] = column.wordAt(position, word);
    this.#link(index);
    return index;
  }

  remove(index: number): void {
    const before = this.#before;
    const bucket = this.#bucketOf(this.wordAt(index, 0), this.wordAt(index, 1));
    let entry = this.#newest[bucket] as number;
    if (entry === index + 1) this.#newest[bucket] = before[index] as number;
    else {
      while (entry !== 0 && before[entry - 1] !== index + 1) entry = before[entry - 1] as number;
      assert(entry !== 0, "what is removed is in the list");
      before[entry - 1] = before[index] as number;
    }
    before[index] = this.#removed;
    this.#removed = index + 1;
    this.#size--;
  }

  wordAt(index: number, word: number): number {
    return this.#words[WORDS * index + word] as number;
  }

  /** Eight digits of an entry as an unsigned number; word 0 has the first ones. */
  wordOf({ index, word }: { readonly index: number; readonly word: number }): number {
    return this.wordAt(index, word) >>> 0;
  }

  /** Empties the list but keeps its allocated memory. */
  clear(): void {
    this.#newest.fill(0);
    this.#removed = 0;
    this.#size = 0;
  }

  #take(): number {
    const index = this.#removed === 0 ? this.#size : this.#removed - 1;
    if (this.#removed !== 0) this.#removed = this.#before[index] as number;
    else if (index === this.#before.length) this.#grow();
    this.#size++;
    return index;
  }

  /** The entries are hashes of real bytes. A sender can search for many with the same first word, but not with the same two. */
  #bucketOf(first: number, second: number): number {
    return (
      (bucketTermOf(this.#multipliers, 0, first) + bucketTermOf(this.#multipliers, 1, second)) >>> (Math.clz32(this.#newest.length) + 1)
    );
  }

  #link(index: number): void {
    const bucket = this.#bucketOf(this.wordAt(index, 0), this.wordAt(index, 1));
    this.#before[index] = this.#newest[bucket] as number;
    this.#newest[bucket] = index + 1;
  }

  /** The list is full, so no index is free. */
  #grow(): void {
    const capacity = 2 * this.#before.length;
    const words = new Int32Array(WORDS * capacity);
    words.set(this.#words);
    this.#words = words;
    this.#newest = new Int32Array(2 * capacity);
    this.#before = new Int32Array(capacity);
    for (let index = 0; index < this.#size; index++) this.#link(index);
  }
}

export interface RecentHashes<T extends string> extends RecentSet<T> {
  addAll(column: HashColumn): void;
  hasAt(column: HashColumn, position: number): boolean;
}

/** As `createRecentSet`, for hashes of 32 bytes. */
export function createRecentHashes<T extends string>(countMax: number): RecentHashes<T> {
  assert(countMax > 0, "a memory holds at least one hash");
  let young = new HashList<T>();
  let old = new HashList<T>();

  function turn(): void {
    [young, old] = [old, young];
    young.clear();
  }

  return {
    add(hash) {
      if (young.size >= countMax && young.indexOf(hash) < 0) turn();
      young.add(hash);
    },
    addAll(column) {
      for (let position = 0, { length } = column; position < length; position++) {
        if (young.indexAt(column, position) >= 0) continue;
        if (young.size >= countMax) turn();
        young.insertAt(column, position);
      }
    },
    has: (hash) => young.indexOf(hash) >= 0 || old.indexOf(hash) >= 0,
    hasAt: (column, position) => young.indexAt(column, position) >= 0 || old.indexAt(column, position) >= 0,
    clear() {
      young.clear();
      old.clear();
    },
  };
}
