/** The runs of an account history (I4) in SQLite: rows of account and location, sorted within each run. Runs are written, merged and
 *  removed in short pieces. After a crash, an unfinished run is removed, and a merge resumes where it was. */

import type { DatabaseSync, StatementSync } from "node:sqlite";
import type { AccountId } from "../../types/ids.ts";
import { type HistoryRow, historyKeyOf, type PendingHistory } from "./pending_history.ts";

/** `first` is the run's lowest location. `state` is one of: complete; being merged from the oldest runs of the level below; merged into
 *  another and to be removed. */
export const RUNS_SCHEMA = `
  CREATE TABLE runs (run INTEGER PRIMARY KEY, level INTEGER NOT NULL, first INTEGER NOT NULL, state TEXT NOT NULL);
  CREATE TABLE places (run INTEGER NOT NULL, account BLOB NOT NULL, place INTEGER NOT NULL, PRIMARY KEY (run, account, place)) WITHOUT ROWID;`;

const RUNS_MERGED = 8;
const CROWDED_RUNS = 64;
/** The number of rows in one piece of work. Removing rows is cheaper than writing them. */
const PIECE_ROWS = 256;
const REMOVED_ROWS = 2_048;

interface Run {
  readonly run: number;
  readonly level: number;
  readonly first: number;
  readonly state: "complete" | "merging" | "removing";
}

export class HistoryRuns {
  readonly #database: DatabaseSync;
  readonly #statements: ReturnType<typeof prepareStatements>;
  /** The newest first. */
  #runs: readonly Run[];
  /** The remaining rows of the run that is being written. */
  #rows: Iterator<HistoryRow> | undefined;

  constructor(database: DatabaseSync) {
    this.#database = database;
    this.#statements = prepareStatements(database);
    this.#runs = this.#readRuns();
  }

  get isMergeDue(): boolean {
    return this.#runs.some(({ state }) => state !== "complete") || this.#mergeable() !== undefined;
  }

  /** True if so many runs wait for a merge that more would slow down every lookup. */
  get isCrowded(): boolean {
    return this.#runs.length >= CROWDED_RUNS && this.isMergeDue;
  }

  /** Writes a piece of the run. Returns true when the run is complete. */
  writeSome(pending: PendingHistory): boolean {
    const run = this.#nextRun;
    const { insertPosition, insertRun, removeFrom, setMarks } = this.#statements;
    const isNew = this.#rows === undefined;
    const rows = this.#rows ?? pending.rows();
    // If this write fails, the run starts over.
    this.#rows = undefined;
    const isComplete = this.#atOnce(() => {
      if (isNew) removeFrom.run(run);
      for (let written = 0; written < PIECE_ROWS; written++) {
        const next = rows.next();
        if (next.done !== true) insertPosition.run(run, ...next.value);
        else {
          if (pending.count > 0) insertRun.run(run, 0, pending.first, "complete");
          setMarks.run(pending.end.height, pending.end.blockHash);
          return true;
        }
      }
      return false;
    });
    if (!isComplete) this.#rows = rows;
    return isComplete;
  }

  /** Must not be called while a run is being written. */
  mergeSome(): void {
    const merged = this.#runs.find(({ state }) => state === "removing");
    if (merged === undefined) this.#mergePiece();
    else this.#atOnce(() => this.#removePiece(merged));
  }

  /** Descending. */
  find(account: AccountId, { below, count }: { readonly below: number; readonly count: number }): number[] {
    const key = historyKeyOf(account);
    const found: number[] = [];
    for (const { run, state } of this.#runs) {
      if (found.length >= count) break;
      if (state !== "complete") continue;
      for (const { place } of this.#statements.find.all(run, key, below, count - found.length)) found.push(Number(place));
    }
    return found;
  }

  #mergePiece(): void {
    const sources = this.#mergeable();
    const [newest, oldest] = [sources?.[0], sources?.at(-1)];
    if (sources === undefined || newest === undefined || oldest === undefined) return;
    const { insertRun, lastOf, merge, setState } = this.#statements;
    const level = newest.level + 1;
    const begun = this.#runs.find(({ state }) => state === "merging");
    const target = begun?.run ?? this.#nextRun;
    this.#atOnce(() => {
      if (begun === undefined) insertRun.run(target, level, oldest.first, "merging");
      const last = lastOf.get(target);
      const { changes } = merge.run(target, last?.account ?? NO_KEY, last?.place ?? 0, ...sources.map(({ run }) => run));
      if (Number(changes) === PIECE_ROWS) return;
      setState.run("complete", target);
      for (const { run } of sources) setState.run("removing", run);
    });
  }

  #removePiece({ run }: Run): void {
    const { removeRest, removeRun, removeUpTo, rowAt } = this.#statements;
    const last = rowAt.get(run);
    if (last !== undefined) removeUpTo.run(run, last.account as Uint8Array, last.place as number);
    else {
      removeRest.run(run);
      removeRun.run(run);
    }
  }

  /** The runs of the merge in progress, or of the next one that is due, newest first. */
  #mergeable(): readonly Run[] | undefined {
    const levels = Map.groupBy(
      this.#runs.filter(({ state }) => state === "complete"),
      ({ level }) => level,
    );
    const begun = this.#runs.find(({ state }) => state === "merging");
    const due = begun === undefined ? [...levels.values()].find((runs) => runs.length >= RUNS_MERGED) : levels.get(begun.level - 1);
    return due?.slice(-RUNS_MERGED);
  }

  get #nextRun(): number {
    return 1 + Math.max(0, ...this.#runs.map(({ run }) => run));
  }

  #readRuns(): readonly Run[] {
    return this.#statements.runs.all().map(({ run, level, first, state }) => {
      return { run: Number(run), level: Number(level), first: Number(first), state: state as Run["state"] };
    });
  }

  #atOnce<T>(write: () => T): T {
    this.#database.exec("BEGIN");
    try {
      const result = write();
      this.#database.exec("COMMIT");
      this.#runs = this.#readRuns();
      return result;
    } catch (error) {
      // On a full disk, SQLite may already have rolled back.
      if (this.#database.isTransaction) this.#database.exec("ROLLBACK");
      throw error;
    }
  }
}

/** Sorts before all other keys. */
const NO_KEY = new Uint8Array(0);

function prepareStatements(database: DatabaseSync) {
  const prepare = (sql: string): StatementSync => database.prepare(sql);
  const sources = Array.from(
    { length: RUNS_MERGED },
    (_, index) => `SELECT account, place FROM places WHERE run = ?${index + 4} AND (account, place) > (?2, ?3)`,
  );
  const merged = `${sources.join(" UNION ALL ")} ORDER BY account, place LIMIT ${PIECE_ROWS}`;
  return {
    runs: prepare("SELECT run, level, first, state FROM runs ORDER BY first DESC"),
    insertRun: prepare("INSERT INTO runs VALUES (?, ?, ?, ?)"),
    setState: prepare("UPDATE runs SET state = ? WHERE run = ?"),
    removeRun: prepare("DELETE FROM runs WHERE run = ?"),
    setMarks: prepare("UPDATE marks SET height = ?, block = ?"),
    // One transaction may name two accounts with the same prefix.
    insertPosition: prepare("INSERT OR IGNORE INTO places VALUES (?, ?, ?)"),
    merge: prepare(`INSERT INTO places SELECT ?1, account, place FROM (${merged})`),
    find: prepare("SELECT place FROM places WHERE run = ? AND account = ? AND place < ? ORDER BY place DESC LIMIT ?"),
    lastOf: prepare("SELECT account, place FROM places WHERE run = ? ORDER BY account DESC, place DESC LIMIT 1"),
    rowAt: prepare(`SELECT account, place FROM places WHERE run = ? ORDER BY account, place LIMIT 1 OFFSET ${REMOVED_ROWS}`),
    removeUpTo: prepare("DELETE FROM places WHERE run = ? AND (account, place) <= (?, ?)"),
    removeRest: prepare("DELETE FROM places WHERE run = ?"),
    removeFrom: prepare("DELETE FROM places WHERE run >= ?"),
  };
}
