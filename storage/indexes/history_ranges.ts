/** The history of accounts, or a similar index, split into one file per range of heights, so that pruning frees disk space (E34). Only
 *  the newest file grows. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { assert } from "../../types/assert.ts";
import { type AccountId, type BlockHash, Height } from "../../types/ids.ts";
import { createRealFiles } from "../files/real_files.ts";
import type { TransactionLocation } from "../interface.ts";
import { AccountHistory, type AccountHistoryOptions, type HistoryLimits } from "./account_history.ts";
import type { AccountSink } from "./pending_history.ts";
import { type RangeFile, rangeFileFrom, rangeFilesAmong, rangesBelow, removeDatabase } from "./range_files.ts";
import { openDatabase } from "./sqlite_damage.ts";

export interface HistoryRangesOptions extends Pick<AccountHistoryOptions, "positionsMax"> {
  /** The base name of its files. */
  readonly name: string;
  readonly directory: string;
  /** The block hash in the store that this index belongs to; undefined if the store lacks that height. */
  readonly blockHashAt: (height: Height) => BlockHash | undefined;
  /** The store's first height. */
  readonly oldestHeight: Height;
  readonly limits: HistoryLimits & { readonly rangeBytes: number };
}

interface Range extends RangeFile {
  readonly history: AccountHistory;
}

/** The same value as for the store's index. */
const RANGES_WANTED = 16;

export class HistoryRanges {
  readonly #options: HistoryRangesOptions;
  /** Ascending. */
  #ranges: readonly Range[];

  private constructor(options: HistoryRangesOptions, ranges: readonly Range[]) {
    this.#options = options;
    this.#ranges = ranges;
  }

  /** Ranges after an incomplete one are rebuilt. */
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

  /** The index is complete up to this height, for the blocks that the store has (I7). */
  get height(): Height {
    const { history, first } = this.#newest;
    return this.#ranges.length > 1 && history.height === Height.ZERO ? Height.previous(first) : history.height;
  }

  /** The size on disk. */
  get bytes(): number {
    return this.#ranges.reduce((sum, { history }) => sum + history.bytes, 0);
  }

  get isWorkDue(): boolean {
    return this.#ranges.some(({ history }) => history.isWorkDue);
  }

  /** While true, note nothing more until `work` has caught up. */
  get isBehind(): boolean {
    return this.#ranges.some(({ history }) => history.isBehind);
  }

  begin(place: TransactionLocation): AccountSink {
    return this.#newest.history.begin(place);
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

  /** Does a short piece of pending writes: first what holds up noting, then the oldest. It may be retried if it throws. */
  work(): void {
    const range = this.#ranges.find(({ history }) => history.isBehind) ?? this.#ranges.find(({ history }) => history.isWorkDue);
    range?.history.work();
  }

  /** Returns the newest first. `before` limits the result to earlier locations. */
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

  /** Writes what is in memory, so that the next start need not read it again. The last run is not written if it ends within a height. */
  close(): void {
    const failures: unknown[] = [];
    for (const { history } of this.#ranges) {
      try {
        history.close();
      } catch (error) {
        failures.push(error);
      }
    }
    if (failures.length > 0) throw failures[0];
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

/** HK9: deletes the closed ranges that have indexed a later height, since merged runs cannot be cut. They are then built again. */
export function removeRangesAbove(options: Pick<HistoryRangesOptions, "directory" | "name"> & { readonly height: Height }): void {
  const { directory, name, height } = options;
  for (const range of rangeFilesAmong(readdirSync(directory), name).reverse()) {
    const file = join(directory, range.name);
    const { opened } = openDatabase(file, (database) =>
      range.first <= height && Number(database.prepare("SELECT height FROM marks").get()?.height) <= height ? database : undefined,
    );
    if (opened !== undefined) return opened.close();
    removeDatabase(createRealFiles(), file);
  }
}

function openFile({ directory, ...options }: HistoryRangesOptions, { name }: RangeFile): AccountHistory {
  return AccountHistory.open({ file: join(directory, name), ...options });
}
