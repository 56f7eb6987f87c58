/** The history of accounts, or another one like it, as the node uses it: a file for each range of heights, so that what is pruned gives its room back (E34).
 *  Only the newest grows. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { assert } from "../../types/assert.ts";
import { type AccountId, type BlockHash, Height } from "../../types/ids.ts";
import { createRealFiles } from "../files/real_files.ts";
import type { TransactionLocation } from "../interface.ts";
import { AccountHistory, type AccountHistoryOptions, type HistoryLimits } from "./account_history.ts";
import { type RangeFile, rangeFileFrom, rangeFilesAmong, rangesBelow, removeDatabase } from "./range_files.ts";

export interface HistoryRangesOptions extends Pick<AccountHistoryOptions, "placesMax"> {
  /** Of its files. */
  readonly name: string;
  readonly directory: string;
  /** Of the store that it belongs to; undefined where that has no such height. */
  readonly blockHashAt: (height: Height) => BlockHash | undefined;
  /** What the store begins with. */
  readonly oldestHeight: Height;
  readonly limits: HistoryLimits & { readonly rangeBytes: number };
}

interface Range extends RangeFile {
  readonly history: AccountHistory;
}

/** As for the index of the store. */
const RANGES_WANTED = 16;

export class HistoryRanges {
  readonly #options: HistoryRangesOptions;
  /** Ascending. */
  #ranges: readonly Range[];

  private constructor(options: HistoryRangesOptions, ranges: readonly Range[]) {
    this.#options = options;
    this.#ranges = ranges;
  }

  /** What follows a range that lacks something is made again. */
  static open(options: HistoryRangesOptions): HistoryRanges {
    const { directory, name, oldestHeight } = options;
    const all = rangeFilesAmong(readdirSync(directory), name);
    const pruned = rangesBelow(all, oldestHeight);
    const ranges: Range[] = [];
    let isWhole = true;
    for (const [index, file] of all.entries()) {
      if (index < pruned.length || !isWhole) {
        removeDatabase(createRealFiles(), join(directory, file.name));
        continue;
      }
      const history = openFile(options, file);
      ranges.push({ ...file, history });
      isWhole = history.height >= (all[index + 1]?.first ?? Number.POSITIVE_INFINITY) - 1;
    }
    const first = rangeFileFrom(name, Height.ZERO, true);
    return new HistoryRanges(options, ranges.length > 0 ? ranges : [{ ...first, history: openFile(options, first) }]);
  }

  /** Everything up to this height is in it, as far as the store has it. */
  get height(): Height {
    const { history, first } = this.#newest;
    return this.#ranges.length > 1 && history.height === Height.ZERO ? Height.previous(first) : history.height;
  }

  /** On disk. */
  get bytes(): number {
    return this.#ranges.reduce((sum, { history }) => sum + history.bytes, 0);
  }

  get isWorkDue(): boolean {
    return this.#ranges.some(({ history }) => history.isWorkDue);
  }

  /** Nothing more is to be noted before `work` has caught up. */
  get isBehind(): boolean {
    return this.#ranges.some(({ history }) => history.isBehind);
  }

  note(place: TransactionLocation, accounts: Iterable<AccountId>): void {
    this.#newest.history.note(place, accounts);
  }

  finish(height: Height, blockHash: BlockHash): void {
    const { history } = this.#newest;
    history.finish(height, blockHash);
    if (!history.isBetweenRuns || !this.#isRangeFull()) return;
    const next = rangeFileFrom(this.#options.name, Height.next(height), false);
    this.#ranges = [...this.#ranges, { ...next, history: openFile(this.#options, next) }];
  }

  /** One short piece of the writing that is due, the oldest first. May be tried again when it throws. */
  work(): void {
    this.#ranges.find(({ history }) => history.isWorkDue)?.history.work();
  }

  /** The newest first. `before`: only what stands below this place. */
  find(
    account: AccountId,
    { before, count }: { readonly before: TransactionLocation | undefined; readonly count: number },
  ): TransactionLocation[] {
    const found: TransactionLocation[] = [];
    for (const { history } of this.#ranges.toReversed()) {
      if (found.length === count) break;
      found.push(...history.find(account, { before, count: count - found.length }));
    }
    return found;
  }

  /** E34: forgets the ranges that lie wholly below a height. */
  removeBelow(height: Height): void {
    const pruned = rangesBelow(this.#ranges, height);
    this.#ranges = this.#ranges.slice(pruned.length);
    for (const { history, name } of pruned) {
      history.abandon();
      removeDatabase(createRealFiles(), join(this.#options.directory, name));
    }
  }

  /** Writes what is in memory, so that the next start has nothing to read again; with half a height it has. */
  close(): void {
    for (const { history } of this.#ranges) history.close();
  }

  get #newest(): Range {
    const newest = this.#ranges.at(-1);
    assert(newest !== undefined, "there is a range at any time");
    return newest;
  }

  #isRangeFull(): boolean {
    const { bytes } = this.#newest.history;
    if (bytes < this.#options.limits.rangeBytes || bytes < this.bytes / RANGES_WANTED) return false;
    return !this.#ranges.slice(0, -1).some(({ history }) => history.isWorkDue);
  }
}

function openFile({ directory, ...options }: HistoryRangesOptions, { name }: RangeFile): AccountHistory {
  return AccountHistory.open({ file: join(directory, name), ...options });
}
