/** The on-disk index of executed transactions: sorted runs that are written once (I1), as pages in the index's database. Four runs are
 *  merged into one of the next level, a few pages at a time. A match is only a candidate, which the operation log must confirm (I2). */

import type { DatabaseSync, StatementSync } from "node:sqlite";
import { Height, type TransactionHash } from "../../types/ids.ts";
import type { TransactionLocation } from "../interface.ts";
import type { PageFilters } from "./page_filters.ts";
import { NO_RUNS, type PendingRun, type RunsEnd } from "./pending_run.ts";
import { EntryWriter, type HashStart, hashStartOf, LEVEL_MAX, pageCountFor, pageOf, positionsIn, RUNS_MERGED } from "./run_pages.ts";

/** `run_pages` hold the pages of a run one after the other, from `page` on. */
export const RUNS_SCHEMA = `
  CREATE TABLE runs (first INTEGER PRIMARY KEY, level INTEGER NOT NULL, entries INTEGER NOT NULL, page INTEGER NOT NULL);
  CREATE TABLE run_pages (id INTEGER PRIMARY KEY, entries BLOB NOT NULL);
  CREATE TABLE run_starts (ordinal INTEGER PRIMARY KEY, height INTEGER NOT NULL);
  CREATE TABLE runs_end (height INTEGER NOT NULL, ordinal INTEGER NOT NULL);`;

/** So many pages are read at once, for filters and of the shortest run of a merge, because a query and a commit cost more than a page. */
const CHUNK_PAGES = 8;
const NO_ENTRIES = new Uint8Array(0);

interface Run {
  /** The ordinal of the run's first position. */
  readonly first: number;
  readonly level: number;
  readonly entries: number;
  readonly page: number;
}

export class TransactionRuns {
  readonly #database: DatabaseSync;
  readonly #statements: ReturnType<typeof prepare>;
  /** Ascending by `first`. */
  #runs: Run[];
  #end: RunsEnd;
  #nextPage: number;
  #merge: Generator<void> | undefined;
  /** Prepared statements, keyed by the number of pages that they fetch. */
  readonly #finders = new Map<number, StatementSync>();

  constructor(database: DatabaseSync) {
    this.#database = database;
    this.#statements = prepare(database);
    const rows = database.prepare("SELECT first, level, entries, page FROM runs ORDER BY first").all();
    this.#runs = rows.map(({ first, level, entries, page }) => {
      return { first: Number(first), level: Number(level), entries: Number(entries), page: Number(page) };
    });
    const end = database.prepare("SELECT height, ordinal FROM runs_end").get();
    this.#end = end === undefined ? NO_RUNS : { height: Height.of(Number(end.height)), ordinal: Number(end.ordinal) };
    this.#nextPage = this.#removeStrayPages();
  }

  get end(): RunsEnd {
    return this.#end;
  }

  /** Are there runs to merge? */
  get isMergeDue(): boolean {
    return this.#merge !== undefined || this.#mergeable() !== undefined;
  }

  write(run: PendingRun): void {
    const entries = run.size;
    const writer = new EntryWriter({ level: 0, capacity: entries });
    run.readEntries((start, place) => writer.add(start, place));
    const total = pageCountFor(entries);
    const written: Run = { first: run.first, level: 0, entries, page: this.#nextPage };
    this.#atOnce(() => {
      if (entries > 0) {
        this.#insertPages(written.page, writer.toPages({ first: 0, pageCount: total, total }));
        this.#insertRun(written);
      }
      for (const { ordinal, height } of run.starts) this.#statements.insertStart.run(ordinal, height);
      this.#database.exec("DELETE FROM runs_end");
      this.#statements.insertEnd.run(run.end.height, run.end.ordinal);
    });
    this.#end = run.end;
    if (entries === 0) return;
    this.#nextPage += total;
    this.#runs.push(written);
  }

  /** Does a part of a merge, about a millisecond. */
  mergeSome(): void {
    this.#merge ??= this.#mergeable()?.next();
    if (this.#merge?.next().done === true) this.#merge = undefined;
  }

  /** Yields all candidate locations of the transaction, earliest first. */
  *find(hash: TransactionHash, filters?: PageFilters): Generator<TransactionLocation> {
    const start = hashStartOf(hash);
    const runs = this.#runs.filter((run) => filters?.lacks(run, start) !== true);
    if (runs.length === 0) return;
    const ids = runs.map(({ page, entries }) => page + pageOf(start, pageCountFor(entries)));
    const pages = new Map(
      this.#finderOf(ids.length)
        .all(...ids)
        .map((row) => [row.id, row.entries as Uint8Array]),
    );
    for (const [index, run] of runs.entries()) {
      const { first, level } = run;
      const id = ids[index] as number;
      const page = pages.get(id) ?? NO_ENTRIES;
      filters?.note(run, id - run.page, page);
      for (const place of positionsIn(page, start, level)) {
        const found = this.#statements.findStart.get(first + place);
        if (found !== undefined) yield { height: Height.of(Number(found.height)), index: first + place - Number(found.ordinal) };
      }
    }
  }

  /** I5: for lookups that come in bulk. They soon need every filter, so a page is read together with its neighbours. */
  mayHold(start: HashStart, filters: PageFilters): boolean {
    for (const run of this.#runs) {
      if (filters.lacks(run, start)) continue;
      if (filters.wants(run, start)) this.#readFilters(run, start, filters);
      if (!filters.lacks(run, start)) return true;
    }
    return false;
  }

  #readFilters(run: Run, start: HashStart, filters: PageFilters): void {
    const total = pageCountFor(run.entries);
    const count = Math.min(total, CHUNK_PAGES);
    const from = run.page + count * pageOf(start, total / count);
    for (const { id, entries } of this.#statements.findPages.all(from, from + count))
      filters.note(run, Number(id) - run.page, entries as Uint8Array);
  }

  /** One query fetches all pages, because a query costs more than a page. */
  #finderOf(count: number): StatementSync {
    let finder = this.#finders.get(count);
    if (finder === undefined) {
      finder = this.#database.prepare(`SELECT id, entries FROM run_pages WHERE id IN (${Array.from({ length: count }, () => "?").join()})`);
      this.#finders.set(count, finder);
    }
    return finder;
  }

  /** The merge of the oldest runs of the lowest level that has enough of them. */
  #mergeable(): { next(): Generator<void> } | undefined {
    for (let level = 0; level < LEVEL_MAX; level++) {
      const runs = this.#runs.filter((run) => run.level === level).slice(0, RUNS_MERGED);
      if (runs.length === RUNS_MERGED) return { next: () => this.#mergeRuns(runs) };
    }
    return undefined;
  }

  *#mergeRuns(runs: readonly Run[]): Generator<void> {
    const [oldest] = runs as [Run, ...Run[]];
    const entries = runs.reduce((sum, run) => sum + run.entries, 0);
    const merged: Run = { first: oldest.first, level: oldest.level + 1, entries, page: this.#nextPage };
    const total = pageCountFor(entries);
    this.#nextPage += total;
    // The merge proceeds by hash prefix, so that each page is read once.
    const parts = Math.ceil(Math.min(...runs.map((run) => pageCountFor(run.entries))) / CHUNK_PAGES);
    for (let part = 0; part < parts; part++) {
      const pages = runs.flatMap((run) => this.#pagesOf(run, part, parts).map((page) => ({ run, page })));
      const capacity = pages.reduce((sum, { page }) => sum + page.length / 8, 0);
      const writer = new EntryWriter({ level: merged.level, capacity });
      for (const { run, page } of pages) writer.addPage(page, { level: run.level, offset: run.first - merged.first });
      const pageCount = total / parts;
      const first = part * pageCount;
      this.#atOnce(() => this.#insertPages(merged.page + first, writer.toPages({ first, pageCount, total })));
      yield;
    }
    this.#atOnce(() => {
      for (const { first } of runs) this.#statements.deleteRun.run(first);
      this.#insertRun(merged);
    });
    this.#runs = [merged, ...this.#runs.filter((run) => !runs.includes(run))].sort((left, right) => left.first - right.first);
    for (const run of runs) {
      yield;
      this.#statements.deletePages.run(run.page, run.page + pageCountFor(run.entries));
    }
  }

  #pagesOf(run: Run, part: number, parts: number): Uint8Array[] {
    const count = pageCountFor(run.entries) / parts;
    const from = run.page + part * count;
    return this.#statements.findPages.all(from, from + count).map((row) => row.entries as Uint8Array);
  }

  #insertPages(from: number, pages: readonly Uint8Array[]): void {
    for (const [index, page] of pages.entries()) this.#statements.insertPage.run(from + index, page);
  }

  #insertRun({ first, level, entries, page }: Run): void {
    this.#statements.insertRun.run(first, level, entries, page);
  }

  /** Removes the pages of a merge that a crash interrupted. Returns the first free page. */
  #removeStrayPages(): number {
    let next = 0;
    for (const { page, entries } of [...this.#runs].sort((left, right) => left.page - right.page)) {
      if (page > next) this.#statements.deletePages.run(next, page);
      next = page + pageCountFor(entries);
    }
    this.#statements.deletePages.run(next, Number.MAX_SAFE_INTEGER);
    return next;
  }

  #atOnce(write: () => void): void {
    this.#database.exec("BEGIN");
    write();
    this.#database.exec("COMMIT");
  }
}

function prepare(
  database: DatabaseSync,
): Readonly<
  Record<"insertRun" | "insertPage" | "insertStart" | "insertEnd" | "deleteRun" | "deletePages" | "findPages" | "findStart", StatementSync>
> {
  return {
    insertRun: database.prepare("INSERT INTO runs VALUES (?, ?, ?, ?)"),
    insertPage: database.prepare("INSERT INTO run_pages VALUES (?, ?)"),
    insertStart: database.prepare("INSERT OR REPLACE INTO run_starts VALUES (?, ?)"),
    insertEnd: database.prepare("INSERT INTO runs_end VALUES (?, ?)"),
    deleteRun: database.prepare("DELETE FROM runs WHERE first = ?"),
    deletePages: database.prepare("DELETE FROM run_pages WHERE id >= ? AND id < ?"),
    findPages: database.prepare("SELECT id, entries FROM run_pages WHERE id >= ? AND id < ? ORDER BY id"),
    findStart: database.prepare("SELECT ordinal, height FROM run_starts WHERE ordinal <= ? ORDER BY ordinal DESC LIMIT 1"),
  };
}
