/** The transactions that a block names, by position: rows of batches where there are some, and objects for the rest. It holds the batches
 *  of its rows. SP3: before one of them is overwritten, it copies all its rows out, unless its block is executed and so in the store.
 *  SP6: its hashes are the proposal's column. SP1: nothing that is validated or stored shows whether a transaction was a row.
 *
 *  SP7: the objects that it makes of rows have views of the rings for bytes, and must not outlive the step. */

import type { ExecutableTransactions, ParsedTransaction } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import { writeHex } from "../../../types/bytes.ts";
import { HASH_BYTES } from "../../../types/codec.ts";
import { copyHash, HashColumn, hashesOf } from "../../../types/collections/hash_column.ts";
import { LazySequence } from "../../../types/collections/sequence.ts";
import type { TransactionHash } from "../../../types/ids.ts";
import type { Span } from "../../../types/transactions/plain.ts";
import type { BatchPool } from "../../mempool/batch_pool.ts";
import { type Batch, type BatchHolder, NO_ROW, type Row } from "../../mempool/batch_rows.ts";
import type { Pooled } from "../../mempool/selection.ts";

/** A complete body: contents, or the parsed transactions of a stored or served block. */
export type BlockTransactions = ExecutableTransactions;

export class Contents extends LazySequence<ParsedTransaction> implements BatchHolder {
  readonly hashes: HashColumn;
  readonly #batches: BatchPool;
  readonly #rows: Int32Array;
  readonly #objects: (ParsedTransaction | undefined)[];
  readonly #onObject: (transaction: ParsedTransaction) => void;
  #held: Batch[] = [];
  #heldCount = 0;
  #bytes = 0;
  #expiryHeightMin = Number.MAX_SAFE_INTEGER;
  #isExecuted = false;

  /** All positions are empty at first. `onObject` is called with every object that it keeps. */
  constructor(hashes: HashColumn, batches: BatchPool, onObject: (transaction: ParsedTransaction) => void) {
    super();
    this.hashes = hashes;
    this.#batches = batches;
    this.#rows = new Int32Array(hashes.length).fill(NO_ROW);
    this.#objects = new Array(hashes.length);
    this.#onObject = onObject;
  }

  /** The contents of a block that we build. */
  static of(transactions: readonly Pooled[], batches: BatchPool): Contents {
    const bytes = new Uint8Array(HASH_BYTES * transactions.length);
    const view = new DataView(bytes.buffer);
    const contents = new Contents(new HashColumn(bytes), batches, () => undefined);
    for (let position = 0; position < transactions.length; position++) {
      const pooled = transactions[position] as Pooled;
      if (typeof pooled === "number") copyHash(batches.rows.hashes, pooled, view, HASH_BYTES * position);
      else writeHex(pooled.hash, bytes, HASH_BYTES * position);
      contents.put(position, pooled);
    }
    return contents;
  }

  get length(): number {
    return this.#rows.length;
  }

  /** False while a transaction is missing, and after rows were let go. */
  get isWhole(): boolean {
    return this.#heldCount === this.length;
  }

  /** The size of the transactions that were put. */
  get bytes(): number {
    return this.#bytes;
  }

  get expiryHeightMin(): number {
    return this.#expiryHeightMin;
  }

  /** In block order. Whatever is not plain is among them. */
  get objects(): readonly ParsedTransaction[] {
    return this.#objects.filter((transaction) => transaction !== undefined);
  }

  objectAt(position: number): ParsedTransaction | undefined {
    return this.#objects[position];
  }

  /** SP7: where the row at this position lies. False for an object. */
  locate(position: number, into: Span): boolean {
    if (this.#objects[position] !== undefined) return false;
    this.#batches.rows.locate(this.#rowAt(position), into);
    return true;
  }

  lacks(position: number): boolean {
    return this.#rows[position] === NO_ROW && this.#objects[position] === undefined;
  }

  /** The hashes of the first transactions that it lacks. */
  missing(countMax: number): readonly TransactionHash[] {
    const missing: TransactionHash[] = [];
    for (let position = 0; position < this.length && missing.length < countMax; position++)
      if (this.lacks(position)) missing.push(this.hashes.at(position) as TransactionHash);
    return missing;
  }

  /** Fills an empty position. */
  put(position: number, pooled: Pooled): void {
    const { rows } = this.#batches;
    const isRow = typeof pooled === "number";
    this.#heldCount++;
    this.#bytes += isRow ? rows.lengthOf(pooled) : pooled.bytes.length;
    this.#expiryHeightMin = Math.min(this.#expiryHeightMin, isRow ? rows.expiryOf(pooled) : pooled.expiryHeight);
    if (!isRow) return this.#keep(position, pooled);
    this.#rows[position] = pooled;
    const batch = rows.batchOf(pooled);
    if (batch.holders.includes(this)) return;
    batch.holders.push(this);
    this.#held.push(batch);
  }

  /** What is held and may concern an account or the open pool: all but the waiting rows without a sender, or with one that
   *  `isConcerned` rules out. */
  accountable(isConcerned?: (sender: string) => boolean): readonly ParsedTransaction[] {
    const { rows } = this.#batches;
    const found: ParsedTransaction[] = [];
    const isWanted = (sender: string): boolean => sender !== "" && (isConcerned?.(sender) ?? true);
    for (let position = 0; position < this.length; position++) {
      const row = this.#rows[position] as Row;
      if (row === NO_ROW ? this.#objects[position] !== undefined : !rows.isWaiting(row) || isWanted(rows.senderOf(row)))
        found.push(this.itemAt(position));
    }
    return found;
  }

  /** Undefined if the position is empty. */
  pooledAt(position: number): Pooled | undefined {
    const row = this.#rows[position] as Row;
    return row === NO_ROW ? this.#objects[position] : row;
  }

  /** What is held and has a sender. It makes no objects. */
  withSenders(): readonly Pooled[] {
    const { rows } = this.#batches;
    const found: Pooled[] = [];
    for (let position = 0; position < this.length; position++) {
      const pooled = this.pooledAt(position);
      if (pooled !== undefined && (typeof pooled === "number" ? rows.senderOf(pooled) : pooled.sender) !== "") found.push(pooled);
    }
    return found;
  }

  /** The encoded transactions. "lent" ones are valid until the driver has saved this step's block. */
  encoded(how: "lent" | "copied"): readonly Uint8Array[] {
    assert(this.isWhole, "only a whole body is stored or served");
    const encoded: Uint8Array[] = [];
    for (let position = 0; position < this.length; position++) {
      const bytes = this.#objects[position]?.bytes;
      if (bytes !== undefined) encoded.push(bytes);
      else if (how === "lent") encoded.push(this.#batches.lend(this.#rowAt(position)));
      else encoded.push(this.#batches.rows.viewOf(this.#rowAt(position)).slice());
    }
    return encoded;
  }

  /** As `BatchPool.remove`, without a search for the rows that it holds. */
  leaveBatches(): void {
    const { rows } = this.#batches;
    for (let position = 0; position < this.length; position++) {
      const row = this.#rows[position] as Row;
      rows.retire(row === NO_ROW ? rows.rowAt(this.hashes, position) : row);
    }
  }

  noteExecuted(): void {
    this.#isExecuted = true;
  }

  onEviction(): void {
    for (let position = 0; position < this.length && !this.#isExecuted; position++) {
      if (this.#rows[position] === NO_ROW) continue;
      this.#keep(position, this.#batches.rows.copyOf(this.#rowAt(position), this.hashes.at(position)));
      this.#rows[position] = NO_ROW;
    }
    this.release();
  }

  /** Lets go of the rows. */
  release(): void {
    for (const { holders } of this.#held) holders.splice(holders.indexOf(this), 1);
    this.#held = [];
    for (const row of this.#rows) if (row !== NO_ROW) this.#heldCount--;
    this.#rows.fill(NO_ROW);
  }

  protected itemAt(position: number): ParsedTransaction {
    return this.#objects[position] ?? this.#batches.rows.transactionOf(this.#rowAt(position));
  }

  #keep(position: number, transaction: ParsedTransaction): void {
    this.#objects[position] = transaction;
    this.#onObject(transaction);
  }

  /** A row that was freed and given out again has another hash. */
  #rowAt(position: number): Row {
    const row = this.#rows[position] as Row;
    assert(row !== NO_ROW, "the transaction is held");
    assert(this.#batches.rows.hashes.wordAt(row, 0) === this.hashes.wordAt(position, 0), "SP3: a block's row is not stale");
    return row;
  }
}

/** The transactions that may be more than plain, in block order. It makes no objects. */
export const objectsOf = (transactions: BlockTransactions): readonly ParsedTransaction[] =>
  transactions instanceof Contents ? transactions.objects : transactions.slice();

export const accountableOf = (transactions: BlockTransactions, isConcerned: (sender: string) => boolean): readonly ParsedTransaction[] =>
  transactions instanceof Contents ? transactions.accountable(isConcerned) : transactions.slice();

/** M2: what was ordered no longer waits in a batch. */
export const leaveBatches = (transactions: BlockTransactions, batches: BatchPool): void =>
  transactions instanceof Contents ? transactions.leaveBatches() : batches.remove(hashesOf(transactions));
