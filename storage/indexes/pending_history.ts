/** The part of an account history that is not in a run yet: whole heights, held in typed arrays. An account is read where it lies, so an
 *  entry costs no object and no string. */

import { getRandomValues } from "node:crypto";
import { hexWordAt } from "../../types/bytes.ts";
import { type AccountId, type BlockHash, Height } from "../../types/ids.ts";
import { compareKeys, type HistoryPage, KEY_WORDS, PageWriter } from "./history_pages.ts";

/** Receives the accounts that one transaction concerns. An account may come more than once. */
export interface AccountSink {
  add(account: AccountId): void;
  /** The account's bytes begin at `offset`. */
  addAt(bytes: Uint8Array, offset: number): void;
}

/** The locations of key k lie from `ends[k - 1]` to `ends[k]`, ascending. */
interface Grouped {
  readonly places: Float64Array;
  readonly ends: Int32Array;
}

const CAPACITY_MIN = 256;
/** Senders choose every byte of the accounts that they name, so a bucket depends on all of a key, through a secret factor for each 16 bits
 *  (multiply-shift hashing of a vector). No result depends on the factors. */
const FACTORS = getRandomValues(new Int32Array(2 * KEY_WORDS));

export class PendingHistory implements AccountSink {
  end = { height: Height.ZERO, blockHash: "" as BlockHash };
  first = 0;
  count = 0;
  heightCount = 0;
  /** Keys and entries count from 1, so that 0 means none. Key 0 is the one that is being looked up. */
  #keyCount = 0;
  #keys = new Int32Array(KEY_WORDS * CAPACITY_MIN);
  #buckets = new Int32Array(CAPACITY_MIN);
  /** For each key: the next key in its bucket, and its last entry. */
  #nextKey = new Int32Array(CAPACITY_MIN);
  #lastEntry = new Int32Array(CAPACITY_MIN);
  /** For each entry: its location and its key. */
  #places = new Float64Array(CAPACITY_MIN);
  #keyOf = new Int32Array(CAPACITY_MIN);
  /** The number of entries before the current location. */
  #countBefore = 0;
  #place = 0;

  /** The accounts that follow belong to this location, which is not below the one before. */
  begin(place: number): void {
    if (this.count === 0) this.first = place;
    if (place !== this.#place) this.#countBefore = this.count;
    this.#place = place;
  }

  add(account: AccountId): void {
    readKey(account, this.#keys);
    this.#addEntry();
  }

  addAt(bytes: Uint8Array, offset: number): void {
    for (let word = 0, at = offset; word < KEY_WORDS; word++, at += 4) {
      const high = ((bytes[at] as number) << 8) | (bytes[at + 1] as number);
      this.#keys[word] = (high << 16) | ((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number);
    }
    this.#addEntry();
  }

  finish(height: Height, blockHash: BlockHash): void {
    this.end = { height, blockHash };
    this.heightCount += 1;
  }

  /** Descending. */
  positionsOf(account: AccountId): readonly number[] {
    readKey(account, this.#keys);
    const places: number[] = [];
    const key = this.#find(this.#bucketOf(0));
    for (let entry = this.#lastEntry[key] as number; entry > 0; entry--)
      if (this.#keyOf[entry] === key) places.push(this.#places[entry] as number);
    return places;
  }

  /** The pages of its run. Nothing may be added meanwhile. */
  *pages(): Generator<HistoryPage> {
    const writer = new PageWriter();
    const grouped = this.#groupByKey();
    for (const part of this.#sortedKeys()) {
      this.#writeKeys(part, grouped, writer);
      yield* writer.pages.splice(0);
    }
    writer.endPage();
    yield* writer.pages;
  }

  /** Yields the keys in order, split by their first byte, so that one piece of work sorts only a few. */
  *#sortedKeys(): Generator<readonly number[]> {
    const keys = this.#keys;
    const parts = Array.from({ length: 256 }, (): number[] => []);
    for (let key = 1; key <= this.#keyCount; key++) parts[(keys[KEY_WORDS * key] as number) >>> 24]?.push(key);
    for (const part of parts) yield part.sort((left, right) => compareKeys(keys, KEY_WORDS * left, keys, KEY_WORDS * right));
  }

  /** A counting sort. */
  #groupByKey(): Grouped {
    const keyOf = this.#keyOf;
    const places = new Float64Array(this.count);
    const ends = new Int32Array(this.#keyCount + 2);
    for (let entry = 1; entry <= this.count; entry++) (ends[(keyOf[entry] as number) + 1] as number)++;
    for (let key = 1; key < ends.length; key++) (ends[key] as number) += ends[key - 1] as number;
    for (let entry = 1; entry <= this.count; entry++) places[(ends[keyOf[entry] as number] as number)++] = this.#places[entry] as number;
    return { places, ends };
  }

  #writeKeys(keys: readonly number[], { places, ends }: Grouped, writer: PageWriter): void {
    for (const key of keys) {
      writer.setKey(this.#keys, KEY_WORDS * key);
      for (let at = ends[key - 1] as number; at < (ends[key] as number); at++) writer.add(places[at] as number);
    }
  }

  #addEntry(): void {
    const key = this.#find(this.#bucketOf(0)) || this.#addKey();
    if ((this.#lastEntry[key] as number) > this.#countBefore) return;
    const entry = ++this.count;
    if (entry === this.#places.length) {
      const places = new Float64Array(2 * entry);
      places.set(this.#places);
      this.#places = places;
      this.#keyOf = doubled(this.#keyOf);
    }
    this.#places[entry] = this.#place;
    this.#keyOf[entry] = key;
    this.#lastEntry[key] = entry;
  }

  #find(bucket: number): number {
    let key = this.#buckets[bucket] as number;
    while (key !== 0 && compareKeys(this.#keys, 0, this.#keys, KEY_WORDS * key) !== 0) key = this.#nextKey[key] as number;
    return key;
  }

  #addKey(): number {
    const key = ++this.#keyCount;
    if (key === this.#buckets.length) {
      this.#keys = doubled(this.#keys);
      this.#lastEntry = doubled(this.#lastEntry);
      this.#nextKey = new Int32Array(2 * key);
      this.#buckets = new Int32Array(2 * key);
      for (let earlier = 1; earlier < key; earlier++) this.#link(earlier);
    }
    for (let word = 0; word < KEY_WORDS; word++) this.#keys[KEY_WORDS * key + word] = this.#keys[word] as number;
    this.#link(key);
    return key;
  }

  #link(key: number): void {
    const bucket = this.#bucketOf(key);
    this.#nextKey[key] = this.#buckets[bucket] as number;
    this.#buckets[bucket] = key;
  }

  #bucketOf(key: number): number {
    let sum = 0;
    for (let word = 0; word < KEY_WORDS; word++) {
      const value = this.#keys[KEY_WORDS * key + word] as number;
      sum = (sum + Math.imul(value >>> 16, FACTORS[2 * word] as number) + Math.imul(value & 0xffff, FACTORS[2 * word + 1] as number)) | 0;
    }
    return sum >>> (Math.clz32(this.#buckets.length) + 1);
  }
}

/** Writes the account's key to the first words of `into`, and returns that. */
export function readKey(account: AccountId, into: Int32Array): Int32Array {
  for (let word = 0; word < KEY_WORDS; word++) into[word] = hexWordAt(account, 8 * word);
  return into;
}

function doubled(old: Int32Array): Int32Array<ArrayBuffer> {
  const grown = new Int32Array(2 * old.length);
  grown.set(old);
  return grown;
}
