/** One range of the index. New entries are found in memory at once, and written to SQLite later, in short slices and never while a vote
 *  waits. If too many wait, they are written at once. I2: transactions stay in memory until there are enough for a run (I1), and are read
 *  from the operation log again after a restart. */

import { setImmediate, setTimeout } from "node:timers";
import type { OperationEntry } from "../../engine/replica/interface.ts";
import { assert } from "../../types/assert.ts";
import type { HashColumn } from "../../types/collections/hash_column.ts";
import type { BlockHash, Height, TransactionHash } from "../../types/ids.ts";
import { writeError } from "../errors.ts";
import { withDiskCause } from "../files/full_disk.ts";
import type { TransactionLocation } from "../interface.ts";
import type { StoreLimits } from "../limits.ts";
import type { StoredFinality } from "../logs/live_state.ts";
import type { StoredOperation } from "../logs/operation_log.ts";
import type { FrameLocation } from "../logs/segmented_log.ts";
import type { IndexDatabase, IndexMarks, IndexRow } from "./index_database.ts";
import type { PageFilters } from "./page_filters.ts";
import { PendingRun } from "./pending_run.ts";
import { isSqliteCorrupt } from "./sqlite.ts";

export class IndexRange {
  readonly #database: IndexDatabase;
  readonly #directory: string;
  readonly #limits: StoreLimits;
  readonly #blocks = new Map<BlockHash, Height>();
  readonly #operations = new Map<Height, FrameLocation>();
  /** Oldest first; all but the last are complete. */
  #runs: [PendingRun, ...PendingRun[]];
  #queue: IndexRow[] = [];
  #written = 0;
  #marks: IndexMarks;
  #isScheduled = false;
  #isClosed = false;
  /** The file size, cached until the next write, because every save reads it. */
  #bytes: number | undefined;
  #failure: unknown;

  constructor(database: IndexDatabase, { directory, limits }: { readonly directory: string; readonly limits: StoreLimits }) {
    this.#directory = directory;
    this.#database = database;
    this.#limits = limits;
    this.#marks = database.marks;
    this.#runs = [new PendingRun(database.runs.end)];
  }

  /** How far rows were added, written or not. */
  get marks(): IndexMarks {
    return this.#marks;
  }

  get bytes(): number {
    this.#bytes ??= this.#database.bytes;
    return this.#bytes;
  }

  /** Is there something to write? */
  get isBusy(): boolean {
    return this.#isWorkDue && this.#failure === undefined;
  }

  addFinality(entries: readonly StoredFinality[]): void {
    for (const { entry } of entries) {
      this.#blocks.set(entry.blockHash, entry.height);
      this.#queue.push({ type: "block", height: entry.height, blockHash: entry.blockHash });
      this.#marks = { ...this.#marks, finalHeight: entry.height };
    }
    this.#schedule();
  }

  addOperations(operations: readonly StoredOperation[]): void {
    for (const { entry, location } of operations) {
      this.#operations.set(entry.height, location);
      this.#addTransactions(entry);
      this.#queue.push({ type: "operation", height: entry.height, location });
      this.#marks = { ...this.#marks, operationHeight: entry.height };
    }
    this.#schedule();
  }

  heightOf(blockHash: BlockHash): Height | undefined {
    return this.#blocks.get(blockHash) ?? this.#database.heightOf(blockHash);
  }

  operationAt(height: Height): FrameLocation | undefined {
    return this.#operations.get(height) ?? this.#database.operationAt(height);
  }

  /** Yields all candidate locations of the transaction, earliest first. The older ones are on disk. */
  *findTransaction(hash: TransactionHash, filters: PageFilters | undefined): Generator<TransactionLocation> {
    yield* this.#database.findTransaction(hash, filters);
    for (const run of this.#runs) {
      const location = run.find(hash);
      if (location !== undefined) yield location;
    }
  }

  /** False if `findTransaction` would certainly yield nothing. */
  mayHold(hashes: HashColumn, position: number, filters: PageFilters): boolean {
    if (this.#runs.some((run) => run.hasAt(hashes, position))) return true;
    return this.#database.mayHold({ high: hashes.wordAt(position, 0) >>> 0, low: hashes.wordAt(position, 1) >>> 0 }, filters);
  }

  /** Writes everything pending, except the transactions of an incomplete run. Throws StoreError "writeFailed". */
  flush(): void {
    while (this.#isWorkDue && this.#failure === undefined) this.#tryWork();
    this.checkHealth();
  }

  /** Ends the current run early, so that it is written like the others. */
  endRun(): void {
    const { end, heightCount } = this.#runs.at(-1) as PendingRun;
    if (heightCount > 0) this.#runs.push(new PendingRun(end));
    this.#schedule();
  }

  close(): void {
    if (!this.#isClosed) this.#database.close();
    this.#isClosed = true;
  }

  /** I9: throws StoreError "writeFailed" once a write has failed. Lookups go on, since unwritten entries stay in memory. */
  checkHealth(): void {
    if (this.#failure === undefined) return;
    const remedy = isSqliteCorrupt(this.#failure) ? " It is damaged: remove it, and a start completes it from the logs." : "";
    throw writeError(`The index (index.sqlite) could not be written.${remedy}`, this.#failure);
  }

  /** After a restart, transactions that are already in a run are added again, and must be skipped. */
  #addTransactions(entry: OperationEntry): void {
    const run = this.#runs.at(-1) as PendingRun;
    if (entry.height <= run.end.height) return;
    run.add(entry);
    const { indexRunTransactions, indexRunHeights } = this.#limits;
    // Repeated transactions count, because each takes one of the positions that an entry has bits for.
    if (run.end.ordinal - run.first >= indexRunTransactions || run.heightCount >= indexRunHeights) this.#runs.push(new PendingRun(run.end));
  }

  get #isWorkDue(): boolean {
    return this.#queue.length > 0 || this.#runs.length > 1 || this.#database.runs.isMergeDue;
  }

  #schedule(): void {
    const isOverfull = (): boolean =>
      this.#queue.length - this.#written > this.#limits.indexQueueRowsMax || this.#runs.length > RUNS_WAITING_MAX;
    while (isOverfull() && this.#failure === undefined) this.#tryWork();
    if (this.#isScheduled || !this.#isWorkDue) return;
    this.#isScheduled = true;
    setTimeout(() => this.#runSlice(), this.#limits.indexFlushDelayMs).unref();
  }

  #runSlice(): void {
    this.#isScheduled = false;
    if (this.#isClosed || this.#failure !== undefined || !this.#isWorkDue) return;
    this.#tryWork();
    if (this.#failure !== undefined || !this.#isWorkDue) return;
    this.#isScheduled = true;
    setImmediate(() => this.#runSlice());
  }

  /** Does one short piece of work: rows first, then a run, then part of a merge. */
  #tryWork(): void {
    this.#bytes = undefined;
    const [run, ...later] = this.#runs;
    try {
      if (this.#queue.length > 0) this.#writeSlice();
      else if (isFilled(later)) {
        this.#database.runs.write(run);
        this.#runs = later;
      } else this.#database.runs.mergeSome();
    } catch (error) {
      this.#failure = withDiskCause(error, this.#directory);
    }
  }

  #writeSlice(): void {
    const rows = this.#queue.slice(this.#written, this.#written + this.#limits.indexSliceRows);
    this.#database.write(rows, marksAfter(this.#database.marks, rows));
    this.#written += rows.length;
    for (const row of rows) this.#forget(row);
    assert(this.#written <= this.#queue.length, "only queued rows were written");
    // Under steady load the queue is never empty: drop the written half, or it would grow for ever.
    if (this.#written * 2 < this.#queue.length) return;
    this.#queue = this.#queue.slice(this.#written);
    this.#written = 0;
  }

  /** A written row is found in the database from now on. */
  #forget(row: IndexRow): void {
    if (row.type === "block") this.#blocks.delete(row.blockHash);
    else this.#operations.delete(row.height);
  }
}

/** The number of complete runs that may wait. Beyond it they are written at once. */
const RUNS_WAITING_MAX = 2;

const isFilled = (runs: PendingRun[]): runs is [PendingRun, ...PendingRun[]] => runs.length > 0;

function marksAfter(marks: IndexMarks, rows: readonly IndexRow[]): IndexMarks {
  let { finalHeight, operationHeight } = marks;
  for (const row of rows) {
    if (row.type === "block") finalHeight = row.height;
    if (row.type === "operation") operationHeight = row.height;
  }
  return { finalHeight, operationHeight };
}
