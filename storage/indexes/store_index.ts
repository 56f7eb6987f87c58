/** The store's index, with one file per range of heights, so that pruning frees disk space (E34). Only the newest file grows. A range is
 *  large enough that a lookup reads few files, and small enough that space is freed in small steps. */

import { assert } from "../../types/assert.ts";
import type { HashColumn } from "../../types/collections/hash_column.ts";
import { type BlockHash, Height, type TransactionHash } from "../../types/ids.ts";
import type { Files } from "../files/files.ts";
import { withDiskCause } from "../files/full_disk.ts";
import type { TransactionLocation } from "../interface.ts";
import type { StoreLimits } from "../limits.ts";
import type { StoredFinality } from "../logs/live_state.ts";
import type { StoredOperation } from "../logs/operation_log.ts";
import type { FrameLocation } from "../logs/segmented_log.ts";
import { IndexDatabase, type IndexMarks } from "./index_database.ts";
import { IndexRange } from "./index_range.ts";
import { PageFilters } from "./page_filters.ts";
import { type RangeFile, rangeFileFrom, rangesBelow, removeDatabase } from "./range_files.ts";

export const INDEX_NAME = "index";
/** A range ends once it has `indexRangeBytes` and is at least one part in this many of the index. */
const RANGES_WANTED = 16;

export interface IndexLocation {
  readonly files: Files;
  readonly directory: string;
  readonly storeId: Uint8Array;
  readonly limits: StoreLimits;
}

export interface OpenRange extends RangeFile {
  readonly range: IndexRange;
}

export class StoreIndex {
  readonly location: IndexLocation;
  /** Ascending. */
  #ranges: readonly OpenRange[];
  /** I5: the Bloom filters of the newest ranges. */
  #filters = new PageFilters();

  /** `ranges` are the existing ranges. All but the newest are complete. */
  constructor(location: IndexLocation, ranges: readonly OpenRange[]) {
    this.location = location;
    this.#ranges = ranges.length > 0 ? ranges : [createRange(location, rangeFileFrom(INDEX_NAME, Height.ZERO, true))];
  }

  /** How far rows were added, written or not. */
  get marks(): IndexMarks {
    const { first, range } = this.#newest;
    const before = this.#ranges.length > 1 ? Height.previous(first) : Height.ZERO;
    const { finalHeight, operationHeight } = range.marks;
    return { finalHeight: highest(finalHeight, before), operationHeight: highest(operationHeight, before) };
  }

  get bytes(): number {
    return this.#ranges.reduce((sum, { range }) => sum + range.bytes, 0);
  }

  addFinality(entries: readonly StoredFinality[]): void {
    this.#newest.range.addFinality(entries);
  }

  /** The operations must belong to one range. None replaces an earlier one (I10). */
  addOperations(operations: readonly StoredOperation[]): void {
    const [first] = operations;
    if (first !== undefined) this.#rangeOf(first.entry.height)?.range.addOperations(operations);
    if (this.#isRangeFull()) this.#beginRange();
  }

  heightOf(blockHash: BlockHash): Height | undefined {
    for (const { range } of this.#ranges.toReversed()) {
      const height = range.heightOf(blockHash);
      if (height !== undefined) return height;
    }
    return undefined;
  }

  operationAt(height: Height): FrameLocation | undefined {
    return this.#rangeOf(height)?.range.operationAt(height);
  }

  /** Yields all candidate locations of the transaction, earliest first. `isLate` searches only the newest ranges, at a cost that does not
   *  grow with the history. */
  *findTransaction(hash: TransactionHash, { isLate }: { readonly isLate: boolean }): Generator<TransactionLocation> {
    for (const { range } of isLate ? this.#ranges.slice(-2) : this.#ranges)
      yield* range.findTransaction(hash, isLate ? this.#filters : undefined);
  }

  mayBeLate(hashes: HashColumn, position: number): boolean {
    return this.#ranges.slice(-2).some(({ range }) => range.mayHold(hashes, position, this.#filters));
  }

  /** Writes everything pending, except the transactions of an incomplete run. Throws StoreError "writeFailed". */
  flush(): void {
    for (const { range } of this.#ranges) range.flush();
  }

  /** I9: throws StoreError "writeFailed" if a write has failed. */
  checkHealth(): void {
    for (const { range } of this.#ranges) range.checkHealth();
  }

  /** Like `flush`, but also writes the incomplete run, so that the next opening has nothing to read again. */
  finish(): void {
    this.#newest.range.endRun();
    this.flush();
  }

  /** E34: forgets the ranges that lie wholly below a height. */
  removeBelow(height: Height): void {
    const pruned = rangesBelow(this.#ranges, height);
    this.#ranges = this.#ranges.slice(pruned.length);
    for (const { range, name } of pruned) {
      range.close();
      removeDatabase(this.location.files, `${this.location.directory}/${name}`);
    }
  }

  close(): void {
    for (const { range } of this.#ranges) range.close();
  }

  #rangeOf(height: Height): OpenRange | undefined {
    return this.#ranges.findLast(({ first }) => first <= height);
  }

  get #newest(): OpenRange {
    const newest = this.#ranges.at(-1);
    assert(newest !== undefined, "there is a range at any time");
    return newest;
  }

  /** A range ends only at a height where all final blocks are executed, and only when no older range has pending writes. */
  #isRangeFull(): boolean {
    const { range } = this.#newest;
    const { finalHeight, operationHeight } = range.marks;
    if (finalHeight !== operationHeight || range.bytes < this.location.limits.indexRangeBytes) return false;
    return range.bytes >= this.bytes / RANGES_WANTED && !this.#ranges.slice(0, -1).some((older) => older.range.isBusy);
  }

  #beginRange(): void {
    const { range } = this.#newest;
    range.endRun();
    this.#filters = new PageFilters();
    const next = rangeFileFrom(INDEX_NAME, Height.next(range.marks.finalHeight), false);
    this.#ranges = [...this.#ranges, createRange(this.location, next)];
  }
}

function createRange({ files, directory, storeId, limits }: IndexLocation, file: RangeFile): OpenRange {
  try {
    return { ...file, range: new IndexRange(IndexDatabase.create(files, `${directory}/${file.name}`, storeId), { directory, limits }) };
  } catch (error) {
    throw withDiskCause(error, directory);
  }
}

const highest = (left: Height, right: Height): Height => (left > right ? left : right);
