/** The runs of an account history (I4) in SQLite: one row for each page, found by its first entry. Runs are written, merged and removed a
 *  few pages at a time. A run counts once it is complete; the pages of any other are removed, and its work starts over.
 *
 *  I6: release 0.2.0 kept a row for each location. These rows are still read, and never written. */

import type { DatabaseSync, StatementSync } from "node:sqlite";
import { fromHex } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import { inTransaction } from "./chain_database.ts";
import { type HistoryPage, KEY_WORDS, mergePages, placesIn } from "./history_pages.ts";
import { type PendingHistory, readKey } from "./pending_history.ts";

/** `first` is the run's lowest location. `account` and `place` are those of a page's first entry. */
export const RUNS_SCHEMA = `
  CREATE TABLE page_runs (run INTEGER PRIMARY KEY, level INTEGER NOT NULL, first INTEGER NOT NULL);
  CREATE TABLE pages (run INTEGER NOT NULL, account BLOB NOT NULL, place INTEGER NOT NULL, entries BLOB NOT NULL);
  CREATE UNIQUE INDEX pages_in_order ON pages (run, account, place);`;

const RUNS_MERGED = 8;
const CROWDED_RUNS = 64;
/** The number of pages in one piece of work. Removing pages is cheaper than writing them. */
const CHUNK_PAGES = 8;
const REMOVED_PAGES = 64;

interface Run {
  readonly run: number;
  readonly level: number;
  readonly first: number;
}

export class HistoryRuns {
  readonly #database: DatabaseSync;
  readonly #statements: ReturnType<typeof prepareStatements>;
  readonly #oldRows: OldRows | undefined;
  /** The complete runs, newest first. */
  #runs: readonly Run[] = [];
  /** The levels that have enough runs for a merge, ascending. */
  #fullLevels: readonly number[] = [];
  /** Runs that were merged or never completed, and whose pages are to be removed. */
  readonly #strays: number[];
  #nextRun: number;
  #writing: Generator<void> | undefined;
  /** By the level of their sources. A long merge must not hold up those of newer runs. */
  readonly #merges = new Map<number, Generator<void>>();

  constructor(database: DatabaseSync) {
    this.#database = database;
    this.#statements = prepareStatements(database);
    this.#oldRows = oldRowsOf(database);
    const rows = database.prepare("SELECT run, level, first FROM page_runs").all();
    this.#setRuns(rows.map(({ run, level, first }) => ({ run: Number(run), level: Number(level), first: Number(first) })));
    const withPages = numbersOf(database, "SELECT DISTINCT run FROM pages");
    this.#strays = withPages.filter((number) => !this.#runs.some(({ run }) => run === number));
    this.#nextRun = 1 + Math.max(0, ...withPages);
  }

  get isMergeDue(): boolean {
    return this.#strays.length > 0 || this.#fullLevels.length > 0;
  }

  /** True if so many runs wait for a merge that more would slow down every lookup. */
  get isCrowded(): boolean {
    return this.#runs.length >= CROWDED_RUNS && this.isMergeDue;
  }

  /** Writes a piece of the run. Returns true when the run is complete. */
  writeSome(pending: PendingHistory): boolean {
    const { first, end } = pending;
    const onComplete = () => void this.#statements.setMarks.run(end.height, end.blockHash);
    const writing = this.#writing ?? this.#write({ level: 0, first }, { pages: pending.pages(), sources: [], onComplete });
    // If this piece fails, the run starts over.
    this.#writing = undefined;
    if (writing.next().done === true) return true;
    this.#writing = writing;
    return false;
  }

  mergeSome(): void {
    const [stray] = this.#strays;
    if (stray !== undefined) {
      if (Number(this.#statements.removePages.run(stray).changes) < REMOVED_PAGES) this.#strays.shift();
      return;
    }
    const [level] = this.#fullLevels;
    if (level === undefined) return;
    const merge = this.#merges.get(level) ?? this.#merge(level);
    this.#merges.delete(level);
    if (merge.next().done !== true) this.#merges.set(level, merge);
  }

  /** Descending. */
  find(account: AccountId, { below, count }: { readonly below: number; readonly count: number }): number[] {
    const key = readKey(account, new Int32Array(KEY_WORDS));
    const keyBytes = fromHex(account.slice(0, 8 * KEY_WORDS));
    const found: number[] = [];
    for (const { run, first } of this.#runs) {
      for (let end = below; first < end && found.length < count;) {
        const page = this.#statements.pageBefore.get(run, keyBytes, end);
        const places = page === undefined ? [] : placesIn(page.entries as Uint8Array, key).filter((place) => place < end);
        found.push(...places.slice(found.length - count).reverse());
        // The locations of a key continue on the page before only if they begin this one.
        end = page?.isSameKey === 1 ? Number(page.place) : 0;
      }
    }
    for (const run of this.#oldRows?.runs ?? []) {
      if (found.length >= count) break;
      for (const { place } of this.#oldRows?.find.all(run, keyBytes, below, count - found.length) ?? []) found.push(Number(place));
    }
    return found;
  }

  /** Merges the oldest runs of a level. */
  #merge(level: number): Generator<void> {
    const sources = this.#runs.filter((run) => run.level === level).slice(-RUNS_MERGED);
    const pages = mergePages(sources.toReversed().map((source) => this.#pagesOf(source)));
    const onComplete = (): void => {
      for (const { run } of sources) this.#statements.removeRun.run(run);
    };
    return this.#write({ level: level + 1, first: Math.min(...sources.map(({ first }) => first)) }, { pages, sources, onComplete });
  }

  /** Writes a run, and yields after each piece but the last. `onComplete` is part of the last piece's transaction. */
  *#write(
    { level, first }: Omit<Run, "run">,
    parts: { readonly pages: Generator<HistoryPage>; readonly sources: readonly Run[]; readonly onComplete: () => void },
  ): Generator<void> {
    const { insertPage, insertRun } = this.#statements;
    const run = this.#nextRun++;
    let pageCount = 0;
    try {
      for (let isComplete = false; !isComplete;) {
        if (pageCount > 0) yield;
        inTransaction(this.#database, () => {
          for (let left = CHUNK_PAGES; left > 0; left--, pageCount++) {
            const next = parts.pages.next();
            isComplete = next.done === true;
            if (next.done === true) break;
            insertPage.run(run, next.value.account, next.value.place, next.value.entries);
          }
          if (isComplete && pageCount > 0) insertRun.run(run, level, first);
          if (isComplete) parts.onComplete();
        });
      }
    } catch (error) {
      if (pageCount >= CHUNK_PAGES) this.#strays.push(run);
      throw error;
    }
    if (pageCount > 0) this.#setRuns([{ run, level, first }, ...this.#runs.filter((each) => !parts.sources.includes(each))]);
    this.#strays.push(...parts.sources.map((source) => source.run));
  }

  *#pagesOf({ run }: Run): Generator<Uint8Array> {
    const { pageAfter } = this.#statements;
    let page = pageAfter.get(run, NO_KEY, 0);
    for (; page !== undefined; page = pageAfter.get(run, page.account as Uint8Array, page.place as number))
      yield page.entries as Uint8Array;
  }

  #setRuns(runs: readonly Run[]): void {
    this.#runs = runs.toSorted((left, right) => right.first - left.first);
    const levels = [...Map.groupBy(this.#runs, ({ level }) => level)];
    this.#fullLevels = levels.flatMap(([level, own]) => (own.length >= RUNS_MERGED ? [level] : [])).sort((left, right) => left - right);
  }
}

/** Sorts before all keys. */
const NO_KEY = Uint8Array.of(0);

interface OldRows {
  /** The runs that were complete, newest first. They are older than all pages. */
  readonly runs: readonly number[];
  readonly find: StatementSync;
}

/** Undefined in a file that no older release has written. */
function oldRowsOf(database: DatabaseSync): OldRows | undefined {
  if (database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'places'").get() === undefined) return undefined;
  return {
    runs: numbersOf(database, "SELECT run FROM runs WHERE state = 'complete' ORDER BY first DESC"),
    find: database.prepare("SELECT place FROM places WHERE run = ? AND account = ? AND place < ? ORDER BY place DESC LIMIT ?"),
  };
}

function numbersOf(database: DatabaseSync, sql: string): number[] {
  const rows = database.prepare(sql).all();
  return rows.map(({ run }) => Number(run));
}

function prepareStatements(database: DatabaseSync) {
  const prepare = (sql: string): StatementSync => database.prepare(sql);
  return {
    insertRun: prepare("INSERT INTO page_runs VALUES (?, ?, ?)"),
    removeRun: prepare("DELETE FROM page_runs WHERE run = ?"),
    setMarks: prepare("UPDATE marks SET height = ?, block = ?"),
    insertPage: prepare("INSERT INTO pages VALUES (?, ?, ?, ?)"),
    pageBefore: prepare(`SELECT account = ?2 AS isSameKey, place, entries FROM pages
      WHERE run = ?1 AND (account, place) < (?2, ?3) ORDER BY account DESC, place DESC LIMIT 1`),
    pageAfter: prepare(
      "SELECT account, place, entries FROM pages WHERE run = ? AND (account, place) > (?, ?) ORDER BY account, place LIMIT 1",
    ),
    removePages: prepare(`DELETE FROM pages WHERE rowid IN (SELECT rowid FROM pages WHERE run = ? LIMIT ${REMOVED_PAGES})`),
  };
}
