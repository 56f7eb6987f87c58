/** An Ed25519 *table* holds precomputed multiples of a busy public key, and makes its signatures faster to verify. This file has what the
 *  main thread and the signature workers share about tables: a secret for hashing keys, the off switch, and counters. It imports no
 *  arithmetic, so the main thread never loads any.
 *  All workers' tables share one memory budget (ET3). Each key belongs to one worker (ET4). */

import { randomFillSync } from "node:crypto";

/** Sixteen random multipliers, one for each 16 bits of a key. */
export type KeySecret = Int32Array;

/** It is copied to each worker; `memory` stays shared. */
export interface TableSetup {
  readonly secret: KeySecret;
  /** Only the first `ownerCount` workers build tables. */
  readonly ownerCount: number;
  /** The memory for each owner's tables. */
  readonly ownerBytes: number;
  readonly memory: SharedArrayBuffer;
}

/** checks: results computed from tables. builds: keys' tables built. differences: batches in which libsodium disagreed. */
export type TableCounter = "checks" | "builds" | "differences";

export const TABLES_BYTES = 24 * 1024 * 1024;
export const BUCKET_BITS = 10;
/** Each owner needs a table of the base point, so more owners would leave no room for keys. */
const OWNERS_MAX = 4;
const OWNER_BITS = 7;
/** One cell for each owner's number of tables follows. */
const CELLS = { isOff: 0, hasBusyKey: 1, checks: 2, builds: 3, differences: 4, tables: 5 } as const;

export function createTableSetup(workerCount: number): TableSetup {
  const ownerCount = Math.min(OWNERS_MAX, workerCount);
  return {
    secret: randomFillSync(new Int32Array(16)),
    ownerCount,
    ownerBytes: Math.floor(TABLES_BYTES / ownerCount),
    memory: new SharedArrayBuffer((CELLS.tables + ownerCount) * BigInt64Array.BYTES_PER_ELEMENT),
  };
}

export const bucketOf = (secret: KeySecret, key: Uint8Array): number => hashOf(secret, key) >>> (32 - BUCKET_BITS);

/** Multiply-shift hashing (Dietzfelbinger, 1996), of which the top 17 bits are used. Senders choose their keys, but not their buckets. */
function hashOf(secret: KeySecret, key: Uint8Array): number {
  let hash = 0;
  for (let index = 0; index < 16; index++) {
    hash = (hash + Math.imul((key[2 * index] as number) | ((key[2 * index + 1] as number) << 8), secret[index] as number)) | 0;
  }
  return hash;
}

/** One thread's view of the shared state. */
export class TableState {
  readonly setup: TableSetup;
  readonly #cells: BigInt64Array;

  constructor(setup: TableSetup) {
    this.setup = setup;
    this.#cells = new BigInt64Array(setup.memory);
  }

  /** The index of the only worker that may build this key's table. */
  ownerOf(key: Uint8Array): number {
    const { secret, ownerCount } = this.setup;
    return ((hashOf(secret, key) << BUCKET_BITS) >>> (32 - OWNER_BITS)) % ownerCount;
  }

  get isOff(): boolean {
    return this.#read(CELLS.isOff) !== 0;
  }

  /** For all workers, also those that start later, until the process ends. */
  turnOff(): void {
    Atomics.store(this.#cells, CELLS.isOff, 1n);
  }

  /** Whether checks should go to their keys' owners. Until a key is busy, splitting them would only make smaller batches. */
  get isRouting(): boolean {
    return this.setup.ownerCount > 1 && this.#read(CELLS.hasBusyKey) !== 0 && !this.isOff;
  }

  noteBusyKey(): void {
    Atomics.store(this.#cells, CELLS.hasBusyKey, 1n);
  }

  add(counter: TableCounter, amount: number): void {
    Atomics.add(this.#cells, CELLS[counter], BigInt(amount));
  }

  total(counter: TableCounter): number {
    return this.#read(CELLS[counter]);
  }

  setTableCount(worker: number, count: number): void {
    if (worker < this.setup.ownerCount) Atomics.store(this.#cells, CELLS.tables + worker, BigInt(count));
  }

  /** The keys whose signatures are checked from tables now. */
  get tableCount(): number {
    let count = 0;
    for (let owner = 0; owner < this.setup.ownerCount; owner++) count += this.#read(CELLS.tables + owner);
    return this.isOff ? 0 : count;
  }

  #read(cell: number): number {
    return Number(Atomics.load(this.#cells, cell));
  }
}
