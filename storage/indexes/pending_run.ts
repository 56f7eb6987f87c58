/** Executed transactions that stand in no run of the index yet: whole heights, found at once in memory. */

import type { OperationEntry } from "../../engine/replica/interface.ts";
import { HashList } from "../../types/collections/hash_list.ts";
import { Height, type TransactionHash } from "../../types/ids.ts";
import type { TransactionLocation } from "../interface.ts";
import { receiptPositions } from "./receipt_positions.ts";
import type { HashStart } from "./run_pages.ts";

/** How far transactions are in runs. `ordinal`: each place of each height has one, counted over the whole chain. */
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
  /** Of heights with transactions, ascending. */
  readonly starts: HeightStart[] = [];
  readonly #hashes = new HashList<TransactionHash>();
  /** Of each hash, counted from the first of the run. */
  readonly #places: number[] = [];
  #end: RunsEnd;
  #heightCount = 0;

  constructor(end: RunsEnd) {
    this.first = end.ordinal;
    this.#end = end;
  }

  get end(): RunsEnd {
    return this.#end;
  }

  /** Different transactions. */
  get size(): number {
    return this.#hashes.size;
  }

  get heightCount(): number {
    return this.#heightCount;
  }

  add(entry: OperationEntry): void {
    const { height } = entry;
    const { ordinal } = this.#end;
    const places = receiptPositions(entry);
    // The first place wins: a transaction that is ordered again does not execute again.
    for (const { hash, index } of places) if (this.#hashes.add(hash)) this.#places.push(ordinal - this.first + index);
    if (places.length > 0) this.starts.push({ height, ordinal });
    this.#end = { height, ordinal: ordinal + places.length };
    this.#heightCount += 1;
  }

  find(hash: TransactionHash): TransactionLocation | undefined {
    const at = this.#hashes.indexOf(hash);
    if (at < 0) return undefined;
    const ordinal = this.first + (this.#places[at] as number);
    const start = this.starts.findLast((each) => each.ordinal <= ordinal) as HeightStart;
    return { height: start.height, index: ordinal - start.ordinal };
  }

  /** Hands each transaction on, with its place in the run. */
  readEntries(onEntry: (start: HashStart, place: number) => void): void {
    for (let index = 0; index < this.size; index++) {
      const start = { high: this.#hashes.wordOf({ index, word: 0 }), low: this.#hashes.wordOf({ index, word: 1 }) };
      onEntry(start, this.#places[index] as number);
    }
  }
}

export const NO_RUNS: RunsEnd = { height: Height.ZERO, ordinal: 0 };
