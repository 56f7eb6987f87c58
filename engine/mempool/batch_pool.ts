/** The open transactions that came in batches, by author. They wait as rows (SP2) with their bytes in the author's ring (SP3), and cost no
 *  object while they wait. Pure: the caller has checked signatures and state.
 *  M1 Batches and the open pool together keep to the pool's limits.
 *  M2 A hash, and a sender's nonce, waits once in both together.
 *  D8 Each author has an equal part of those limits. Beyond it, or when its ring is full, its own oldest batches are evicted. */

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

/** "self": our own clients. Nobody else is sure to hold their transactions, so they never make room for each other. */
export type BatchAuthor = ValidatorIndex | "self";

/** Plain transactions of one author, and how to read them in place. */
export interface OfferedBatch extends HashedTransactions {
  /** May it wait here, as far as the caller knows? */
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
  /** All that lie in the ring, oldest first. */
  readonly batches: Set<Batch>;
  /** What the open pool took of its batches, oldest first. Some may have left the pool since. */
  readonly pooled: Set<ParsedTransaction>;
  pooledBytes: number;
}

/** The rings together may be this much larger than what may wait, for the batches of final blocks that peers still ask for. */
const RINGS_PART = 1.5;
const RING_BYTES_FIRST = 4 * 1024;
const RING_BYTES_MIN = 256 * 1024;
/** What a row and a batch cost outside the ring. They are charged to it, so that tiny transactions cannot make the table grow beyond it. */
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
  /** The number of the save that gets the blocks of the current steps. */
  #save = 0;

  constructor(options: BatchPoolOptions, rows = new BatchRows()) {
    this.rows = rows;
    this.#options = options;
    this.#authorCount = options.authorCount;
  }

  /** What waits here and in the open pool together. */
  get total(): Readonly<Waiting> {
    const { pool } = this.#options;
    return { count: this.rows.count + pool.count, bytes: this.rows.bytes + pool.bytes };
  }

  /** What waits of each other validator that has anything waiting. */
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

  /** E8: batches of the last epoch stay in the ring of their index, whoever has that index now. */
  setAuthorCount(count: number): void {
    this.#authorCount = count;
  }

  has(hash: TransactionHash): boolean {
    return this.rows.isWaiting(this.rows.rowOf(hash));
  }

  hasNonce({ sender, nonce }: RowFields): boolean {
    return sender !== "" && this.rows.noncesOf(sender)?.has(nonce) === true;
  }

  /** M1: does the transaction fit without any eviction? */
  hasRoomFor(bytes: number): boolean {
    const { pool, limits } = this.#options;
    return this.rows.count + pool.count < limits.countMax && this.rows.bytes + pool.bytes + bytes <= limits.bytesMax;
  }

  /** A copy of a transaction that has a row, waiting or not. */
  find(hash: TransactionHash): ParsedTransaction | undefined {
    const row = this.rows.rowOf(hash);
    return row === NO_ROW ? undefined : this.rows.copyOf(row, hash);
  }

  /** M10: copies transactions into the ring, as rows that do not wait yet. Returns the positions that are unfit or known, or find no room. */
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
    // D4: earlier releases send longer lists.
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

  /** Lets held rows of one author wait. Returns those that conflict or find no room, which stay held. */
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

  /** M13: the waiting rows of our own clients that have a sender, oldest first. */
  ownRows(): readonly Row[] {
    const own: Row[] = [];
    for (const batch of this.rows.ownCount > 0 ? this.rows.waitingBatches : [])
      if (batch.isOwn) for (const row of batch.rows) if (this.rows.isWaiting(row) && this.rows.senderOf(row) !== "") own.push(row);
    return own;
  }

  /** D8: the open pool has taken a transaction that became no row of this author's batch. It counts against the quota there too. */
  notePooled(from: ValidatorIndex, transaction: ParsedTransaction): void {
    const author = this.#authors.get(from);
    // E8: the author may have left the set while the transaction waited for its precheck.
    if (author === undefined) return;
    this.#keepToQuota(author, { count: 1, bytes: transaction.bytes.length });
    author.pooled.add(transaction);
    author.pooledBytes += transaction.bytes.length;
  }

  /** M1: call it after the open pool has grown. Evicts the oldest transactions of the author that has most. */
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

  /** M3: drops what can no longer be ordered when `height` is the lowest height still to be ordered. */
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

  /** SP5: drops the oldest transactions that `check` refuses, until a few have passed. Those lead to another block and so to another call.
   *  Thus nothing that no leader would propose is left to look like work. */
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

  /** Frees the oldest batches as far as nobody needs them, and the rings of former validators. */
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

  /** Copies of what waits in the batch of our own that was published longest ago, if that was at `dueMs` or earlier. */
  republish({ dueMs, nowMs }: { readonly dueMs: number; readonly nowMs: MonotonicMs }): readonly Uint8Array[] {
    let oldest: Batch | undefined;
    for (const batch of this.#authors.get("self")?.batches ?? []) {
      if (batch.count > 0 && batch.publishedAtMs <= dueMs && batch.publishedAtMs < (oldest?.publishedAtMs ?? nowMs)) oldest = batch;
    }
    if (oldest === undefined) return [];
    oldest.publishedAtMs = nowMs;
    return oldest.rows.filter((row) => this.rows.isWaiting(row)).map((row) => this.rows.viewOf(row).slice());
  }

  /** A view of the row that stays valid until `noteSaved`. */
  lend(row: Row): Uint8Array {
    this.rows.batchOf(row).lentTo = this.#save;
    return this.rows.viewOf(row);
  }

  noteSaved(): void {
    this.#save++;
  }

  /** M1, M2. The same hash has the same nonce, so only a transaction without a sender is looked up by its hash. */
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

  /** D8. A batch that is larger than the quota stays, alone. */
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
