/** An index from accounts to the locations of their transactions, newest first, for one range of heights (history_ranges.ts). It has its
 *  own file next to the store, and is built from executed blocks at a pace that the caller sets. It may lag behind, and it may be
 *  deleted.
 *
 *  I4: locations are written in sorted runs of pages, and eight runs are merged into one, a few pages at a time. Accounts are truncated to
 *  16 bytes. Entries that are not in a run yet are in memory, and are read from the blocks again after a crash. */

import { rmSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { assert } from "../../types/assert.ts";
import { type AccountId, type BlockHash, Height } from "../../types/ids.ts";
import type { TransactionLocation } from "../interface.ts";
import { HistoryRuns, RUNS_SCHEMA } from "./history_runs.ts";
import { type AccountSink, PendingHistory } from "./pending_history.ts";
import { sqliteSettings } from "./sqlite.ts";
import { openDatabase } from "./sqlite_damage.ts";

export interface AccountHistoryOptions {
  readonly file: string;
  /** The block hash in the store that this index belongs to; undefined if the store lacks that height. */
  readonly blockHashAt: (height: Height) => BlockHash | undefined;
  readonly limits: HistoryLimits;
  /** An upper bound on the positions in one height. The default covers the transactions of a block and its bundle. */
  readonly positionsMax?: number;
}

/** A run ends after the height that reaches one of these limits. */
export interface HistoryLimits {
  readonly runPositions: number;
  readonly runHeights: number;
}

const POSITIONS_MAX = 2 ** 16;

const VERSION = 2;
const OLD_ROWS_VERSION = 1;
const SETTINGS = sqliteSettings(2_048);
const SCHEMA = `${SETTINGS};
  CREATE TABLE marks (version INTEGER NOT NULL, height INTEGER NOT NULL, block TEXT NOT NULL);
  INSERT INTO marks VALUES (${VERSION}, 0, '');
  ${RUNS_SCHEMA}`;
/** I6: the old rows stay, and pages begin above the marked height. */
const FROM_OLD_ROWS = `BEGIN; ${RUNS_SCHEMA} UPDATE marks SET version = ${VERSION}; COMMIT`;

export class AccountHistory {
  readonly #database: DatabaseSync;
  readonly #runs: HistoryRuns;
  readonly #limits: HistoryLimits;
  readonly #positionsMax: number;
  #height: Height;
  #filling = new PendingHistory();
  /** True while the next height is only partly noted. */
  #isWithinHeight = false;
  /** Complete runs that are not written yet, oldest first. */
  #waiting: readonly PendingHistory[] = [];

  private constructor(database: DatabaseSync, height: Height, { limits, positionsMax = POSITIONS_MAX }: AccountHistoryOptions) {
    this.#database = database;
    this.#limits = limits;
    this.#positionsMax = positionsMax;
    this.#runs = new HistoryRuns(database);
    this.#height = height;
  }

  /** A file of another chain or of a later release, or a damaged one, is deleted and recreated. Throws if the file cannot be used now. */
  static open(options: AccountHistoryOptions): AccountHistory {
    const { file, blockHashAt } = options;
    // A failing or full disk must not cause a rebuild: after a change of the sealing key, the blocks no longer say whom an older sealed
    // transaction named.
    const { opened } = openDatabase(file, (database) => {
      database.exec(SETTINGS);
      const marks = database.prepare("SELECT version, height, block FROM marks").get();
      const height = Height.of(Number(marks?.height));
      const isOurs = height === Height.ZERO || blockHashAt(height) === marks?.block;
      if (!isOurs || (marks?.version !== VERSION && marks?.version !== OLD_ROWS_VERSION)) return undefined;
      if (marks.version === OLD_ROWS_VERSION) database.exec(FROM_OLD_ROWS);
      return new AccountHistory(database, height, options);
    });
    if (opened !== undefined) return opened;
    for (const end of ["", "-wal", "-shm"]) rmSync(`${file}${end}`, { force: true });
    const fresh = new DatabaseSync(file);
    fresh.exec(SCHEMA);
    return new AccountHistory(fresh, Height.ZERO, options);
  }

  /** The index is complete up to this height. */
  get height(): Height {
    return this.#height;
  }

  /** The size on disk. */
  get bytes(): number {
    return Number(
      this.#database.prepare("SELECT page_count * page_size AS bytes FROM pragma_page_count(), pragma_page_size()").get()?.bytes,
    );
  }

  /** Has a run just ended? */
  get isBetweenRuns(): boolean {
    return this.#filling.heightCount === 0 && !this.#isWithinHeight;
  }

  /** True while writing lags behind noting. Noting more now would grow memory and the number of runs without bound. */
  get isBehind(): boolean {
    return this.#waiting.length > 0 || this.#runs.isCrowded;
  }

  get isWorkDue(): boolean {
    return this.#waiting.length > 0 || this.#runs.isMergeDue;
  }

  /** Begins a transaction of the next height. The result takes its accounts until the next call. Call in order. */
  begin(place: TransactionLocation): AccountSink {
    this.#isWithinHeight = true;
    this.#filling.begin(this.#numberOf(place));
    return this.#filling;
  }

  /** Like `begin`, with all accounts at once. */
  note(place: TransactionLocation, accounts: Iterable<AccountId>): void {
    const sink = this.begin(place);
    for (const account of accounts) sink.add(account);
  }

  /** Call when all transactions of the height are noted. */
  finish(height: Height, blockHash: BlockHash): void {
    assert(height > this.#height, "heights are noted in order");
    this.#height = height;
    this.#isWithinHeight = false;
    this.#filling.finish(height, blockHash);
    const { runPositions, runHeights } = this.#limits;
    if (this.#filling.count >= runPositions || this.#filling.heightCount >= runHeights) this.#endRun();
  }

  /** Does about a millisecond of pending writes. It may be retried if it throws. */
  work(): void {
    const [run, ...later] = this.#waiting;
    if (run === undefined) this.#runs.mergeSome();
    else if (this.#runs.writeSome(run)) this.#waiting = later;
  }

  /** Returns the newest first. `before` limits the result to earlier locations. */
  find(
    account: AccountId,
    { before, count }: { readonly before: TransactionLocation | undefined; readonly count: number },
  ): TransactionLocation[] {
    const below = before === undefined ? Number.MAX_SAFE_INTEGER : this.#numberOf(before);
    const found: number[] = [];
    for (const run of [this.#filling, ...this.#waiting.toReversed()]) {
      for (const place of run.positionsOf(account)) if (place < below && found.length < count) found.push(place);
    }
    if (found.length < count) found.push(...this.#runs.find(account, { below, count: count - found.length }));
    return found.map((place) => ({ height: Height.of(Math.floor(place / this.#positionsMax)), index: place % this.#positionsMax }));
  }

  /** Writes what is in memory, so that the next start need not read it again. The last run is not written if it ends within a height. */
  close(): void {
    if (this.#filling.heightCount > 0 && !this.#isWithinHeight) this.#endRun();
    try {
      while (this.#waiting.length > 0) this.work();
    } finally {
      this.#database.close();
    }
  }

  /** Closes a file that is about to be removed, without writing more. */
  abandon(): void {
    this.#database.close();
  }

  /** Packs a location into one number, preserving order. */
  #numberOf({ height, index }: TransactionLocation): number {
    assert(index < this.#positionsMax, "the position is within the bound for one height");
    return height * this.#positionsMax + index;
  }

  #endRun(): void {
    this.#waiting = [...this.#waiting, this.#filling];
    this.#filling = new PendingHistory();
  }
}
