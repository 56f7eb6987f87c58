/** Where each account's transactions stand, the newest first: those of a range of heights (history_ranges.ts), in a file of its own beside the store. It is made
 *  from the blocks behind their execution and at a pace that the caller sets. It may be behind, and it may be deleted.
 *
 *  I4: places are written in sorted runs, eight of which are merged into one, a few hundred rows at a time: a table by account alone would write a page
 *  somewhere for each. Accounts are cut to 16 bytes. What is in no run yet is in memory, and is read from the blocks again after a crash. */

import { rmSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { assert } from "../../types/assert.ts";
import { type AccountId, type BlockHash, Height } from "../../types/ids.ts";
import type { TransactionLocation } from "../interface.ts";
import { HistoryRuns, RUNS_SCHEMA } from "./history_runs.ts";
import { PendingHistory } from "./pending_history.ts";
import { sqliteSettings } from "./sqlite.ts";

export interface AccountHistoryOptions {
  readonly file: string;
  /** Of the store that it belongs to; undefined where that has no such height. */
  readonly blockHashAt: (height: Height) => BlockHash | undefined;
  readonly limits: HistoryLimits;
  /** More than there are in any height; left out: than the transactions of a block and its bundle. */
  readonly placesMax?: number;
}

/** A run ends after the height that reaches one of these. */
export interface HistoryLimits {
  readonly runPlaces: number;
  readonly runHeights: number;
}

const PLACES_MAX = 2 ** 16;

const VERSION = 1;
const SETTINGS = sqliteSettings(2_048);
const SCHEMA = `${SETTINGS};
  CREATE TABLE marks (version INTEGER NOT NULL, height INTEGER NOT NULL, block TEXT NOT NULL);
  INSERT INTO marks VALUES (${VERSION}, 0, '');
  ${RUNS_SCHEMA}`;

export class AccountHistory {
  readonly #database: DatabaseSync;
  readonly #runs: HistoryRuns;
  readonly #limits: HistoryLimits;
  readonly #placesMax: number;
  #height: Height;
  #filling = new PendingHistory();
  /** Some transactions of the next height were noted, not all. */
  #isWithinHeight = false;
  /** Complete, and not written yet; the oldest first. */
  #waiting: readonly PendingHistory[] = [];

  private constructor(database: DatabaseSync, height: Height, { limits, placesMax = PLACES_MAX }: AccountHistoryOptions) {
    this.#database = database;
    this.#limits = limits;
    this.#placesMax = placesMax;
    this.#runs = new HistoryRuns(database);
    this.#height = height;
  }

  /** What is of another chain or another release, or is damaged, is deleted and begun anew. */
  static open(options: AccountHistoryOptions): AccountHistory {
    const { file, blockHashAt } = options;
    let database: DatabaseSync | undefined;
    try {
      database = new DatabaseSync(file);
      database.exec(SETTINGS);
      const marks = database.prepare("SELECT version, height, block FROM marks").get();
      const height = Height.of(Number(marks?.height));
      if (marks?.version === VERSION && (height === Height.ZERO || blockHashAt(height) === marks.block))
        return new AccountHistory(database, height, options);
    } catch (error) {
      // A new file has no marks, and whatever else is wrong with it: it can be made again.
      if (!(error instanceof Error)) throw error;
    }
    database?.close();
    for (const end of ["", "-wal", "-shm"]) rmSync(`${file}${end}`, { force: true });
    const fresh = new DatabaseSync(file);
    fresh.exec(SCHEMA);
    return new AccountHistory(fresh, Height.ZERO, options);
  }

  /** Everything up to this height is in it. */
  get height(): Height {
    return this.#height;
  }

  /** On disk. */
  get bytes(): number {
    return Number(
      this.#database.prepare("SELECT page_count * page_size AS bytes FROM pragma_page_count(), pragma_page_size()").get()?.bytes,
    );
  }

  /** Has a run just ended? */
  get isBetweenRuns(): boolean {
    return this.#filling.heightCount === 0 && !this.#isWithinHeight;
  }

  /** Noting is faster than writing: whoever notes more now lets memory and the number of runs grow without bound. */
  get isBehind(): boolean {
    return this.#waiting.length > 0 || this.#runs.isCrowded;
  }

  get isWorkDue(): boolean {
    return this.#waiting.length > 0 || this.#runs.isMergeDue;
  }

  /** A transaction of the next height, and whom it concerns; in order. */
  note(place: TransactionLocation, accounts: Iterable<AccountId>): void {
    this.#isWithinHeight = true;
    this.#filling.add(this.#numberOf(place), accounts);
  }

  /** All transactions of the height were noted. */
  finish(height: Height, blockHash: BlockHash): void {
    assert(height > this.#height, "heights are noted in order");
    this.#height = height;
    this.#isWithinHeight = false;
    this.#filling.finish(height, blockHash);
    const { runPlaces, runHeights } = this.#limits;
    if (this.#filling.count >= runPlaces || this.#filling.heightCount >= runHeights) this.#endRun();
  }

  /** One short piece of the writing that is due, about a millisecond. May be tried again when it throws. */
  work(): void {
    const [run, ...later] = this.#waiting;
    if (run === undefined) this.#runs.mergeSome();
    else if (this.#runs.writeSome(run)) this.#waiting = later;
  }

  /** The newest first. `before`: only what stands below this place. */
  find(
    account: AccountId,
    { before, count }: { readonly before: TransactionLocation | undefined; readonly count: number },
  ): TransactionLocation[] {
    const below = before === undefined ? Number.MAX_SAFE_INTEGER : this.#numberOf(before);
    const found: number[] = [];
    for (const run of [this.#filling, ...this.#waiting.toReversed()]) {
      const places = run.placesOf(account);
      for (let at = places.length - 1; at >= 0 && found.length < count; at--)
        if ((places[at] as number) < below) found.push(places[at] as number);
    }
    if (found.length < count) found.push(...this.#runs.find(account, { below, count: count - found.length }));
    return found.map((place) => ({ height: Height.of(Math.floor(place / this.#placesMax)), index: place % this.#placesMax }));
  }

  /** Writes what is in memory, so that the next start has nothing to read again; with half a height it has. */
  close(): void {
    if (this.#filling.heightCount > 0 && !this.#isWithinHeight) this.#endRun();
    try {
      while (this.#waiting.length > 0) this.work();
    } finally {
      this.#database.close();
    }
  }

  /** Of a file that is about to be removed: nothing more is written. */
  abandon(): void {
    this.#database.close();
  }

  /** Places in one number, in their order. */
  #numberOf({ height, index }: TransactionLocation): number {
    assert(index < this.#placesMax, "no height has as many places");
    return height * this.#placesMax + index;
  }

  #endRun(): void {
    this.#waiting = [...this.#waiting, this.#filling];
    this.#filling = new PendingHistory();
  }
}
