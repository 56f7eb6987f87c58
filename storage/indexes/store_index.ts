/** The index of the store: one file for each range of heights, of which only the newest grows. So what is pruned gives its room back (E34). A range is long
 *  enough that a look-up has few files to ask, and a small part of the whole, so that the room does not come back in great pieces. */

import { assert } from "../../types/assert.ts";
import { type BlockHash, Height, type TransactionHash } from "../../types/ids.ts";
import type { Files } from "../files/files.ts";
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
/** A range is at most so small a part of the index, or as long as `indexRangeBytes`. */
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
  readonly #place: IndexLocation;
  /** Ascending. */
  #ranges: readonly OpenRange[];
  /** I5: of the newest ranges. */
  #filters = new PageFilters();

  /** `ranges`: what there is, none of which lacks anything but the newest. */
  constructor(place: IndexLocation, ranges: readonly OpenRange[]) {
    this.#place = place;
    this.#ranges = ranges.length > 0 ? ranges : [createRange(place, rangeFileFrom(INDEX_NAME, Height.ZERO, true))];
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

  /** Of one range: new ones, or one that takes the place of an earlier one. */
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

  /** All places at which the transaction may stand, the first one first. `isLate`: among the newest alone, which costs the same however long the history. */
  *findTransaction(hash: TransactionHash, { isLate }: { readonly isLate: boolean }): Generator<TransactionLocation> {
    for (const { range } of isLate ? this.#ranges.slice(-2) : this.#ranges)
      yield* range.findTransaction(hash, isLate ? this.#filters : undefined);
  }

  /** Writes everything that waits, but for the transactions of a run that is not complete. Throws StoreError "writeFailed". */
  flush(): void {
    for (const { range } of this.#ranges) range.flush();
  }

  /** The same, and an early end for that run: the next opening has nothing to read again. */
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
      removeDatabase(this.#place.files, `${this.#place.directory}/${name}`);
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

  /** A range ends where everything that is final is executed, and when nothing older waits to be written. */
  #isRangeFull(): boolean {
    const { range } = this.#newest;
    const { finalHeight, operationHeight } = range.marks;
    if (finalHeight !== operationHeight || range.bytes < this.#place.limits.indexRangeBytes) return false;
    return range.bytes >= this.bytes / RANGES_WANTED && !this.#ranges.slice(0, -1).some((older) => older.range.isBusy);
  }

  #beginRange(): void {
    const { range } = this.#newest;
    range.endRun();
    this.#filters = new PageFilters();
    const next = rangeFileFrom(INDEX_NAME, Height.next(range.marks.finalHeight), false);
    this.#ranges = [...this.#ranges, createRange(this.#place, next)];
  }
}

function createRange({ files, directory, storeId, limits }: IndexLocation, file: RangeFile): OpenRange {
  return { ...file, range: new IndexRange(IndexDatabase.create(files, `${directory}/${file.name}`, storeId), limits) };
}

const highest = (left: Height, right: Height): Height => (left > right ? left : right);
