/** Pools the unencrypted transactions that came in batches, by author: the validator that sent the batch. A transaction waits as a row of
 *  typed arrays, with its bytes in the author's ring buffer, so it costs no object (SP2, SP3). Pure: the caller has checked signatures and
 *  state.
 *  A row is first *held* (copied, waiting for its precheck), then *waiting* (a leader may propose it), and then retired.
 *  This pool and the open pool share one set of limits (M1). A hash, or a sender's nonce, waits only once in both together (M2).
 *  Each author has an equal quota. Beyond it, or when its ring is full, its own oldest batches are evicted (D8).
 *
 *  The *open pool* (open_pool.ts) holds the other unencrypted transactions, as objects. A *precheck* is the ledger's verdict on a
 *  transaction's fee and nonce. */

import type { CheckResult, ParsedTransaction, Refusal } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { HashColumn } from "../../types/collections/hash_column.ts";
import type { Height, MonotonicMs, TransactionHash, ValidatorIndex } from "../../types/ids.ts";
import { TRANSACTION_BYTES_MAX } from "../../types/limits.ts";
import { BATCH_BODY_BYTES_MAX, BATCH_TRANSACTIONS_MAX, batchEndOf, type HashedTransactions } from "../../types/transactions/batch.ts";
import { type Batch, BatchRows, NO_ROW, type Row, type RowFields, type Waiting } from "./batch_rows.ts";
import type { OpenPool, OpenPoolLimits } from "./open_pool.ts";
import { POOL_REFUSALS } from "./refusals.ts";
import { Ring } from "./ring.ts";

/** "self" stands for our own clients. Their batches never evict each other, because no other node is sure to hold them. */
export type BatchAuthor = ValidatorIndex | "self";

/** Transactions of one author, and how to read them in place. All are *plain*: unencrypted, and described fully by `RowFields`. */
export interface OfferedBatch extends HashedTransactions {
  /** Whether the transaction at this position passes the caller's own checks. */
  isFit(position: number): boolean;
  /** The result is valid until the next call. */
  fieldsAt(position: number): RowFields;
}

export interface BatchPoolOptions {
  readonly limits: OpenPoolLimits;
  readonly authorCount: number;
  readonly pool: Pick<OpenPool, "count" | "bytes" | "addedCount" | "has" | "hasNonce" | "get" | "remove">;
  /** Called for a transaction that stops waiting without being ordered. */
  readonly onDropped: (hash: TransactionHash, refusal: Refusal) => void;
}

interface Author extends Waiting {
  readonly ring: Ring;
  /** The batches in the ring, oldest first. */
  readonly batches: Set<Batch>;
  /** The author's transactions that went to the open pool instead, oldest first. Some may have left that pool since. */
  readonly pooled: Set<ParsedTransaction>;
  pooledBytes: number;
}

/** All rings together hold RINGS_PART × `bytesMax`. The surplus keeps the batches of final blocks, which peers may still request. */
const RINGS_PART = 1.5;
const RING_BYTES_FIRST = 4 * 1024;
const RING_BYTES_MIN = 256 * 1024;
/** The memory that a row and a batch take outside the ring. It is charged to the ring, so that tiny transactions cannot inflate the
 *  table. */
const ROW_BYTES = 96;
const BATCH_BYTES = 256;
/** `recheck` ends when this many transactions have passed. */
const RECHECKS_PASSED_MAX = 64;

assert(BATCH_BYTES + BATCH_BODY_BYTES_MAX + ROW_BYTES * BATCH_TRANSACTIONS_MAX <= RING_BYTES_MIN, "a ring holds the fullest batch");
assert(BATCH_BYTES + TRANSACTION_BYTES_MAX + ROW_BYTES <= RING_BYTES_MIN, "a ring holds the largest transaction");

export class BatchPool {
  readonly rows: BatchRows;
  readonly #options: BatchPoolOptions;
  readonly #authors = new Map<BatchAuthor, Author>();
  #authorCount: number;
  /** The number of the next write to the store. A batch that was lent to this write must not be overwritten. */
  #save = 0;

  constructor(options: BatchPoolOptions, rows = new BatchRows()) {
    this.rows = rows;
    this.#options = options;
    this.#authorCount = options.authorCount;
  }

  /** The count and bytes that wait in this pool and the open pool together. */
  get total(): Readonly<Waiting> {
    const { pool } = this.#options;
    return { count: this.rows.count + pool.count, bytes: this.rows.bytes + pool.bytes };
  }

  /** The count and bytes of each other validator that has transactions waiting. */
  get waitingByPeer(): readonly Readonly<Waiting>[] {
    const waiting: Waiting[] = [];
    for (const [from, author] of this.#authors) if (from !== "self" && author.count > 0) waiting.push(author);
    return waiting;
  }

  get isOwnWaiting(): boolean {
    return (this.#authors.get("self")?.count ?? 0) > 0;
  }

  /** The size of all rings. */
  get ringBytes(): number {
    return [...this.#authors.values()].reduce((sum, { ring }) => sum + ring.capacity, 0);
  }

  /** Call when the validator set changes. Older batches stay in the ring of their index, whoever has that index now (E8). */
  setAuthorCount(count: number): void {
    this.#authorCount = count;
  }

  has(hash: TransactionHash): boolean {
    return this.rows.isWaiting(this.rows.rowOf(hash));
  }

  hasNonce({ sender, nonce }: RowFields): boolean {
    return sender !== "" && this.rows.noncesOf(sender)?.has(nonce) === true;
  }

  /** Does the transaction fit without any eviction? (M1). */
  hasRoomFor(bytes: number): boolean {
    const { pool, limits } = this.#options;
    return this.rows.count + pool.count < limits.countMax && this.rows.bytes + pool.bytes + bytes <= limits.bytesMax;
  }

  /** A copy of a transaction that has a row, waiting or not. */
  find(hash: TransactionHash): ParsedTransaction | undefined {
    const row = this.rows.rowOf(hash);
    return row === NO_ROW ? undefined : this.rows.copyOf(row, hash);
  }

  /** Copies transactions into the ring as held rows. Returns the positions that got no row: unfit, known, or without room (M10). */
  hold(from: BatchAuthor, offered: OfferedBatch, nowMs: MonotonicMs, onHeld: (position: number, row: Row) => void): readonly number[] {
    const author = this.#authors.get(from) ?? {
      ring: new Ring(),
      batches: new Set(),
      count: 0,
      bytes: 0,
      pooled: new Set(),
      pooledBytes: 0,
    };
    this.#authors.set(from, author);
    const { transactions } = offered;
    const left: number[] = [];
    // A peer may send a list that is longer than a batch, so the list is cut (D4).
    for (let start = 0, end = 0; start < transactions.length; start = end) {
      end = batchEndOf(transactions, start);
      const fresh: number[] = [];
      let bytes = 0;
      for (let position = start; position < end; position++) {
        if (this.rows.rowAt(offered.hashes, position) === NO_ROW && offered.isFit(position)) {
          fresh.push(position);
          bytes += (transactions[position] as Uint8Array).length;
        } else left.push(position);
      }
      const batch = fresh.length === 0 ? undefined : this.#begin(author, { count: fresh.length, bytes }, nowMs);
      for (const position of fresh) {
        // A batch may repeat a hash of its own.
        if (batch === undefined || this.rows.rowAt(offered.hashes, position) !== NO_ROW) left.push(position);
        else onHeld(position, this.rows.append(batch, offered, position, offered.fieldsAt(position)));
      }
      if (batch !== undefined) author.batches.add(batch);
    }
    return left.sort((first, second) => first - second);
  }

  /** Turns held rows of one author into waiting rows. Returns the rows that conflict or find no room, which stay held. */
  admit(held: readonly Row[]): readonly Row[] {
    const { rows } = this;
    const left: Row[] = [];
    for (let start = 0, end = 0; start < held.length; start = end) {
      const batch = rows.batchOf(held[start] as Row);
      let bytes = 0;
      for (; end < held.length && rows.batchOf(held[end] as Row) === batch; end++) bytes += rows.lengthOf(held[end] as Row);
      if (!batch.isOwn) this.#keepToQuota(batch.author as Author, { count: end - start, bytes });
      for (let index = start; index < end; index++) {
        const row = held[index] as Row;
        if (this.#mayWait(row)) rows.admit(row, this.#options.pool.addedCount);
        else left.push(row);
      }
    }
    return left;
  }

  /** The waiting rows of our own clients that have a sender, oldest first (M13). */
  ownRows(): readonly Row[] {
    const own: Row[] = [];
    for (const batch of this.rows.ownCount > 0 ? this.rows.waitingBatches : [])
      if (batch.isOwn) for (const row of batch.rows) if (this.rows.isWaiting(row) && this.rows.senderOf(row) !== "") own.push(row);
    return own;
  }

  /** Counts against the author's quota a transaction of its batch that went to the open pool (D8). */
  notePooled(from: ValidatorIndex, transaction: ParsedTransaction): void {
    const author = this.#authors.get(from);
    // The author may have left the set while the transaction waited for its precheck (E8).
    if (author === undefined) return;
    this.#keepToQuota(author, { count: 1, bytes: transaction.bytes.length });
    author.pooled.add(transaction);
    author.pooledBytes += transaction.bytes.length;
  }

  /** Restores the shared limits after the open pool has grown, by evicting the oldest rows of the largest author (M1). */
  trim(): void {
    const { countMax, bytesMax } = this.#options.limits;
    for (let { total } = this; this.rows.count > 0 && (total.count > countMax || total.bytes > bytesMax); { total } = this) {
      const measure = total.count > countMax ? "count" : "bytes";
      const largest = [...this.#authors.values()].reduce((most, author) => (author[measure] > most[measure] ? author : most));
      const oldest = [...largest.batches].find(({ count }) => count > 0);
      const row = oldest?.rows.find((each) => this.rows.isWaiting(each));
      assert(row !== undefined, "the largest author has something waiting");
      this.drop(row, POOL_REFUSALS.evicted);
    }
  }

  /** Frees all batches of other validators. */
  evictPeers(): void {
    for (const [from, author] of this.#authors) if (from !== "self") for (const batch of author.batches) this.#evict(author, batch);
  }

  /** Removes what was ordered; unknown hashes are ignored. */
  remove(hashes: HashColumn): void {
    const { rows } = this;
    for (let position = 0, { length } = hashes; position < length; position++) rows.retire(rows.rowAt(hashes, position));
  }

  drop(row: Row, refusal: Refusal): void {
    if (!this.rows.isWaiting(row)) return;
    this.rows.retire(row);
    this.#options.onDropped(this.rows.hashOf(row), refusal);
  }

  /** Drops what can no longer be ordered when `height` is the lowest height still to be ordered (M3). */
  expire(height: Height, refusal: Refusal): void {
    const { rows } = this;
    for (const batch of rows.waitingBatches) {
      if (batch.expiryHeightMin >= height) continue;
      batch.expiryHeightMin = Number.MAX_SAFE_INTEGER;
      for (const row of batch.rows) {
        if (rows.expiryOf(row) < height) this.drop(row, refusal);
        else batch.expiryHeightMin = Math.min(batch.expiryHeightMin, rows.expiryOf(row));
      }
    }
  }

  /** Drops the oldest rows that `check` refuses, until RECHECKS_PASSED_MAX have passed. The rows that pass cause another block, and so
   *  another call. A row that no leader would propose thus never stays to look like pending work (SP5). */
  recheck(check: (row: Row) => CheckResult): void {
    const { rows } = this;
    let passed = 0;
    for (const batch of rows.hasSenders ? rows.waitingBatches : []) {
      for (const row of batch.rows) {
        if (!rows.isWaiting(row) || batch.isOwn) continue;
        const checked = check(row);
        if (!checked.ok) this.drop(row, checked.refusal);
        else if (++passed === RECHECKS_PASSED_MAX) return;
      }
    }
  }

  /** Frees each author's oldest batches up to the first that is still needed, and the rings of former validators. */
  collect(): void {
    for (const [from, author] of this.#authors) {
      for (const batch of author.batches) {
        if (this.#isNeeded(batch)) break;
        this.#free(author, batch);
      }
      for (const transaction of author.pooled) {
        if (this.#options.pool.get(transaction.hash) === transaction) break;
        this.#evictPooled(author, transaction);
      }
      if (author.batches.size === 0 && from !== "self" && from >= this.#authorCount) this.#authors.delete(from);
    }
  }

  /** Returns copies of the waiting transactions of our least recently published batch, if it was published at `dueMs` or earlier. */
  republish({ dueMs, nowMs }: { readonly dueMs: number; readonly nowMs: MonotonicMs }): readonly Uint8Array[] {
    let oldest: Batch | undefined;
    for (const batch of this.#authors.get("self")?.batches ?? []) {
      if (batch.count > 0 && batch.publishedAtMs <= dueMs && batch.publishedAtMs < (oldest?.publishedAtMs ?? nowMs)) oldest = batch;
    }
    if (oldest === undefined) return [];
    oldest.publishedAtMs = nowMs;
    return oldest.rows.filter((row) => this.rows.isWaiting(row)).map((row) => this.rows.viewOf(row).slice());
  }

  /** A view of the row for the next write to the store, which saves a copy. It stays valid until `noteSaved`. */
  lend(row: Row): Uint8Array {
    this.rows.batchOf(row).lentTo = this.#save;
    return this.rows.viewOf(row);
  }

  noteSaved(): void {
    this.#save++;
  }

  /** Whether the row fits and is no duplicate. Equal hashes imply equal nonces, so only a row without a sender is looked up by hash (M1,
   *  M2). */
  #mayWait(row: Row): boolean {
    const { pool } = this.#options;
    const { rows } = this;
    if (!this.hasRoomFor(rows.lengthOf(row))) return false;
    if (rows.senderOf(row) === "") return pool.count === 0 || !pool.has(rows.hashOf(row));
    const fields = rows.fieldsOf(row);
    return !this.hasNonce(fields) && !pool.hasNonce(fields);
  }

  #isNeeded(batch: Batch): boolean {
    return batch.count + batch.heldCount > 0 || batch.holders.length > 0 || batch.lentTo === this.#save;
  }

  /** Makes room for the transactions, and returns their empty batch. Undefined if our own ring is full. */
  #begin(author: Author, { count, bytes }: Waiting, nowMs: MonotonicMs): Batch | undefined {
    const isOwn = author === this.#authors.get("self");
    const size = BATCH_BYTES + ROW_BYTES * count + bytes;
    if (!this.#makeRoom(author, { size, isOwn })) return undefined;
    const position = author.ring.take(size);
    return {
      author,
      memory: author.ring.bytes,
      position,
      rows: [],
      isOwn,
      end: position % author.ring.capacity,
      heldCount: 0,
      holders: [],
      count: 0,
      bytes: 0,
      expiryHeightMin: Number.MAX_SAFE_INTEGER,
      lentTo: -1,
      publishedAtMs: nowMs,
    };
  }

  /** Evicts the author's oldest transactions until `added` fits its quota. A batch that exceeds the quota by itself stays (D8). */
  #keepToQuota(author: Author, added: Waiting): void {
    const { countMax, bytesMax } = this.#options.limits;
    const isOver = (): boolean =>
      author.count + author.pooled.size + added.count > Math.ceil(countMax / this.#authorCount) ||
      author.bytes + author.pooledBytes + added.bytes > Math.ceil(bytesMax / this.#authorCount);
    for (const transaction of author.pooled) {
      if (!isOver()) return;
      this.#evictPooled(author, transaction);
    }
    for (const batch of author.batches) {
      if (!isOver()) return;
      if (batch.count > 0) for (const row of batch.rows) this.drop(row, POOL_REFUSALS.evicted);
    }
  }

  #evictPooled(author: Author, transaction: ParsedTransaction): void {
    const { pool, onDropped } = this.#options;
    author.pooled.delete(transaction);
    author.pooledBytes -= transaction.bytes.length;
    // The pool may hold the same hash for one of our clients by now.
    if (pool.get(transaction.hash) !== transaction) return;
    pool.remove([transaction.hash]);
    onDropped(transaction.hash, POOL_REFUSALS.evicted);
  }

  /** A ring grows only while its oldest batch is needed, so a quiet validator has small ones. */
  #makeRoom(author: Author, { size, isOwn }: { readonly size: number; readonly isOwn: boolean }): boolean {
    const { ring, batches } = author;
    const capacityMax = Math.max(RING_BYTES_MIN, Math.floor((RINGS_PART * this.#options.limits.bytesMax) / this.#authorCount));
    if (ring.capacity > capacityMax) ring.renew(capacityMax);
    for (let [oldest] = batches; !ring.fits(size, oldest?.position); [oldest] = batches) {
      if (oldest !== undefined && !this.#isNeeded(oldest)) this.#free(author, oldest);
      else if (ring.capacity < capacityMax) ring.renew(Math.min(capacityMax, Math.max(RING_BYTES_FIRST, 2 * ring.capacity)));
      else {
        assert(oldest !== undefined, "an empty ring holds any batch");
        if (isOwn && oldest.count + oldest.heldCount > 0) return false;
        this.#evict(author, oldest);
      }
    }
    return true;
  }

  #evict(author: Author, batch: Batch): void {
    for (const holder of [...batch.holders]) holder.onEviction();
    if (batch.count > 0) for (const row of batch.rows) this.drop(row, POOL_REFUSALS.evicted);
    // A block that is not written yet has views of this buffer.
    if (batch.lentTo === this.#save && batch.memory === author.ring.bytes) author.ring.renew(author.ring.capacity);
    this.#free(author, batch);
  }

  #free(author: Author, batch: Batch): void {
    author.batches.delete(batch);
    this.rows.free(batch);
  }
}
