/** Remembers tens of thousands of transaction hashes in order of arrival (Y5). They are stored in typed arrays, which the garbage
 *  collector need not trace and in which a failed lookup touches little memory. Lookups are exact: whole hashes are compared.
 *
 *  Senders can choose their hashes, so a node keeps its bucket function secret. No result depends on that secret. */

import { assert } from "../assert.ts";
import { hexWordAt } from "../bytes.ts";
import type { RecentSet } from "./recent_set.ts";

const WORDS = 8;
const WORD_DIGITS = 8;
const CAPACITY_MIN = 16;

let multiplier = 0x9e3779b1 | 0;

/** Sets the 32 random bits used by lists created from now on. A bucket is the top bits of a product with them (Dietzfelbinger et al.,
 *  1997). */
export function useBucketSecret(secret: number): void {
  multiplier = secret | 1;
}

export class HashList<T extends string> {
  readonly #multiplier = multiplier;
  #words = new Int32Array(WORDS * CAPACITY_MIN);
  /** The newest entry of each bucket, and each entry's predecessor in its bucket. Entries count from 1, so that 0 means none. */
  #newest = new Int32Array(2 * CAPACITY_MIN);
  #before = new Int32Array(CAPACITY_MIN);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Returns -1 if the hash is absent. */
  indexOf(hash: T): number {
    if (this.#size === 0 || hash.length !== WORDS * WORD_DIGITS) return -1;
    const first = hexWordAt(hash, 0);
    const words = this.#words;
    for (let entry = this.#newest[this.#bucketOf(first)] as number; entry !== 0; entry = this.#before[entry - 1] as number) {
      const at = WORDS * (entry - 1);
      if (words[at] !== first) continue;
      let word = 1;
      while (word < WORDS && words[at + word] === hexWordAt(hash, WORD_DIGITS * word)) word++;
      if (word === WORDS) return entry - 1;
    }
    return -1;
  }

  /** Appends the hash. Returns false if it is already present, in which case it keeps its index. */
  add(hash: T): boolean {
    assert(hash.length === WORDS * WORD_DIGITS, "a hash has 64 digits");
    if (this.indexOf(hash) >= 0) return false;
    if (this.#size === this.#before.length) this.#grow();
    for (let word = 0; word < WORDS; word++) this.#words[WORDS * this.#size + word] = hexWordAt(hash, WORD_DIGITS * word);
    this.#link(this.#size++);
    return true;
  }

  /** Eight digits of an entry as an unsigned number; word 0 has the first ones. */
  wordOf({ index, word }: { readonly index: number; readonly word: number }): number {
    return (this.#words[WORDS * index + word] as number) >>> 0;
  }

  /** Empties the list but keeps its allocated memory. */
  clear(): void {
    this.#newest.fill(0);
    this.#size = 0;
  }

  #bucketOf(first: number): number {
    return Math.imul(first, this.#multiplier) >>> (Math.clz32(this.#newest.length) + 1);
  }

  #link(index: number): void {
    const bucket = this.#bucketOf(this.#words[WORDS * index] as number);
    this.#before[index] = this.#newest[bucket] as number;
    this.#newest[bucket] = index + 1;
  }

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

/** As `createRecentSet`, for hashes of 32 bytes. */
export function createRecentHashes<T extends string>(countMax: number): RecentSet<T> {
  assert(countMax > 0, "a memory holds at least one hash");
  let young = new HashList<T>();
  let old = new HashList<T>();
  return {
    add(hash) {
      if (young.size >= countMax && young.indexOf(hash) < 0) {
        [young, old] = [old, young];
        young.clear();
      }
      young.add(hash);
    },
    has: (hash) => young.indexOf(hash) >= 0 || old.indexOf(hash) >= 0,
    clear() {
      young.clear();
      old.clear();
    },
  };
}
