/** Executed transactions that are not in a run of the index yet: whole heights, held in memory. */

import type { OperationEntry } from "../../engine/replica/interface.ts";
import { type HashColumn, hashesOf } from "../../types/collections/hash_column.ts";
import { HashList } from "../../types/collections/hash_list.ts";
import { Height, type TransactionHash } from "../../types/ids.ts";
import type { TransactionLocation } from "../interface.ts";
import type { HashStart } from "./run_pages.ts";

/** The end of the transactions that are in runs. Ordinals number all positions of all heights across the whole chain. */
export interface RunsEnd {
  readonly height: Height;
  readonly ordinal: number;
}

export interface HeightStart {
  readonly height: Height;
  readonly ordinal: number;
}

export class PendingRun {
  readonly first: number;
  /** The starts of the heights that have transactions, ascending. */
  readonly starts: HeightStart[] = [];
  readonly #hashes = new HashList<TransactionHash>();
  /** The position of each hash, relative to the start of the run. */
  readonly #positions: number[] = [];
  #end: RunsEnd;
  #heightCount = 0;

  constructor(end: RunsEnd) {
    this.first = end.ordinal;
    this.#end = end;
  }

  get end(): RunsEnd {
    return this.#end;
  }

  /** The number of distinct transactions. */
  get size(): number {
    return this.#hashes.size;
  }

  get heightCount(): number {
    return this.#heightCount;
  }

  add(entry: OperationEntry): void {
    const { height } = entry;
    const { ordinal } = this.#end;
    const { receipts, bundleReceipts } = entry;
    const count = receipts.length + bundleReceipts.length;
    // The first position wins: a transaction that is ordered again does not execute again. A bundle runs before the tail.
    this.#addAll(hashesOf(bundleReceipts), ordinal - this.first + receipts.length);
    this.#addAll(hashesOf(receipts), ordinal - this.first);
    if (count > 0) this.starts.push({ height, ordinal });
    this.#end = { height, ordinal: ordinal + count };
    this.#heightCount += 1;
  }

  #addAll(hashes: HashColumn, first: number): void {
    for (let index = 0, { length } = hashes; index < length; index++)
      if (this.#hashes.addAt(hashes, index)) this.#positions.push(first + index);
  }

  hasAt(hashes: HashColumn, position: number): boolean {
    return this.#hashes.indexAt(hashes, position) >= 0;
  }

  find(hash: TransactionHash): TransactionLocation | undefined {
    const at = this.#hashes.indexOf(hash);
    if (at < 0) return undefined;
    const ordinal = this.first + (this.#positions[at] as number);
    const start = this.starts.findLast((each) => each.ordinal <= ordinal) as HeightStart;
    return { height: start.height, index: ordinal - start.ordinal };
  }

  /** Calls `onEntry` for each transaction, with its position in the run. */
  readEntries(onEntry: (start: HashStart, position: number) => void): void {
    for (let index = 0; index < this.size; index++) {
      const start = { high: this.#hashes.wordOf({ index, word: 0 }), low: this.#hashes.wordOf({ index, word: 1 }) };
      onEntry(start, this.#positions[index] as number);
    }
  }
}

export const NO_RUNS: RunsEnd = { height: Height.ZERO, ordinal: 0 };
