/** Counts a signature worker's accepted signatures by public key, and decides which keys get a precomputed Ed25519 table. It builds and
 *  checks nothing.
 *  A key is *busy* after ACCEPTED_MIN accepted signatures (ET2). Memory is fixed, so the least used table is evicted. Buckets depend on a
 *  secret, so that a sender cannot aim at another key's entry (ET3). */

import { BUCKET_BITS, bucketOf, type KeySecret } from "./table_state.ts";

/** A table makes its key's signatures faster to verify, and repays the time to build it after about 50 checks. */
export const ACCEPTED_MIN = 64;
/** All counts are halved after so many accepted signatures, so a key that has stopped loses its table to one that has begun. */
export const HALVING_PERIOD = 65_536;
/** A key evicts another's table only if its count ≥ EVICTION_FACTOR × the other's. Otherwise equally busy keys would swap for ever. */
const EVICTION_FACTOR = 2;
/** The entries of one bucket. */
const WAYS = 4;
const ENTRIES = WAYS << BUCKET_BITS;
const KEY_BYTES = 32;
const NONE = -1;

export class KeyCounts {
  readonly #secret: KeySecret;
  readonly #tablesMax: number;
  /** By entry: the key, its count, and its table or NONE. */
  readonly #keys = new Uint8Array(ENTRIES * KEY_BYTES);
  readonly #counts = new Uint32Array(ENTRIES);
  readonly #tables = new Int32Array(ENTRIES).fill(NONE);
  /** By table: the entry that holds it. */
  readonly #holders: number[] = [];
  #acceptedCount = 0;
  #nextWay = 0;

  constructor(secret: KeySecret, tablesMax: number) {
    this.#secret = secret;
    this.#tablesMax = tablesMax;
  }

  get tableCount(): number {
    return this.#holders.length;
  }

  tableOf(key: Uint8Array): number | undefined {
    const entry = this.#find(key);
    return entry === undefined || this.#tables[entry] === NONE ? undefined : this.#tables[entry];
  }

  /** Counts an accepted signature. Returns the key's count if it is busy and has no table, and otherwise 0. */
  noteAccepted(key: Uint8Array): number {
    if (++this.#acceptedCount % HALVING_PERIOD === 0) this.#counts.set(this.#counts.map((count) => count >>> 1));
    const entry = this.#find(key) ?? this.#insert(key);
    if (entry === undefined) return 0;
    const count = this.#countOf(entry) + 1;
    this.#counts[entry] = count;
    return count >= ACCEPTED_MIN && this.#tables[entry] === NONE ? count : 0;
  }

  /** Gives a busy key a free table, or the least used one. The caller must build it before the next check. Returns undefined if the key
   *  is not busy enough. */
  assignTable(key: Uint8Array): number | undefined {
    const entry = this.#find(key);
    if (entry === undefined || this.#countOf(entry) < ACCEPTED_MIN || this.#tables[entry] !== NONE) return undefined;
    let table = this.#holders.length;
    if (table === this.#tablesMax) {
      const evicted = this.#leastUsed(this.#holders);
      if (evicted === undefined || this.#countOf(entry) < EVICTION_FACTOR * this.#countOf(evicted)) return undefined;
      table = this.#tables[evicted] as number;
      this.#tables[evicted] = NONE;
      this.#counts[evicted] = 0;
    }
    this.#holders[table] = entry;
    this.#tables[entry] = table;
    return table;
  }

  #find(key: Uint8Array): number | undefined {
    const first = WAYS * bucketOf(this.#secret, key);
    for (let entry = first; entry < first + WAYS; entry++) {
      let equalBytes = 0;
      while (equalBytes < KEY_BYTES && this.#keys[entry * KEY_BYTES + equalBytes] === key[equalBytes]) equalBytes++;
      if (equalBytes === KEY_BYTES) return entry;
    }
    return undefined;
  }

  /** Replaces the bucket's least used key that has no table. Ties go to each way in turn, or two new keys could replace each other. */
  #insert(key: Uint8Array): number | undefined {
    const first = WAYS * bucketOf(this.#secret, key);
    const replaceable: number[] = [];
    this.#nextWay = (this.#nextWay + 1) % WAYS;
    for (let way = 0; way < WAYS; way++) {
      const entry = first + ((this.#nextWay + way) % WAYS);
      if (this.#tables[entry] === NONE) replaceable.push(entry);
    }
    const replaced = this.#leastUsed(replaceable);
    if (replaced === undefined) return undefined;
    this.#keys.set(key, replaced * KEY_BYTES);
    this.#counts[replaced] = 0;
    return replaced;
  }

  #leastUsed(entries: readonly number[]): number | undefined {
    let least = entries[0];
    for (const entry of entries) if (this.#countOf(entry) < this.#countOf(least as number)) least = entry;
    return least;
  }

  #countOf(entry: number): number {
    return this.#counts[entry] as number;
  }
}
