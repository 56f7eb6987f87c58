/** BR17 The journal of repairs: an SQLite file that binds each repair to one nonce. A commit is on disk when it returns. */

import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { CommandFailure, messageOf, usageFailure } from "../../../../../command/failure.ts";
import { statePath } from "../../../../../command/state_path.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { keyOfRepair, type Repair } from "../../books/repairable.ts";

export interface JournalRow extends Repair {
  readonly nonce: number;
  /** The chain's time at the last attempt. */
  readonly timeMs: number;
  /** reserved: it may have been signed, and no result is known. */
  readonly state: "reserved" | "paid" | "failed";
  /** For people, such as "paid in block 12". */
  readonly outcome: string;
}

export interface Journal {
  find(repair: Repair): JournalRow | undefined;
  /** Those attempted from this time on. */
  since(timeMs: number): readonly JournalRow[];
  hasNonce(nonce: number): boolean;
  put(row: JournalRow): void;
  /** No other agent writes the file during `step`. */
  atomically<Value>(step: () => Value): Value;
  close(): void;
}

/** What a journal belongs to. */
export interface JournalOwner {
  readonly chainId: string;
  readonly float: AccountId;
  readonly account: AccountId;
  readonly asset: number;
}

const SCHEMA = `PRAGMA busy_timeout = 10000; PRAGMA synchronous = EXTRA; PRAGMA fullfsync = ON;
  CREATE TABLE IF NOT EXISTS owner (one INTEGER PRIMARY KEY, text TEXT NOT NULL);
  CREATE TABLE IF NOT EXISTS repairs (key TEXT PRIMARY KEY, nonce INTEGER NOT NULL UNIQUE, time_ms INTEGER NOT NULL, json TEXT NOT NULL);
  CREATE INDEX IF NOT EXISTS repairs_by_time ON repairs (time_ms);`;

/** It does not depend on the working directory, so that an agent that is started elsewhere finds it. */
export function defaultJournalPath({ chainId, float }: JournalOwner): string {
  const name = `${chainId.slice(0, 16)}-${float.slice(0, 16)}.sqlite`;
  return statePath("repairs", name);
}

/** It and the methods throw CommandFailure. A damaged file is never replaced. */
export function openJournal(path: string, owner: JournalOwner): Journal {
  const guarded = <Value>(step: () => Value): Value => {
    try {
      return step();
    } catch (cause) {
      if (cause instanceof CommandFailure) throw cause;
      throw new CommandFailure("environment", `the journal ${path} cannot be used, so nothing is repaired: ${messageOf(cause)}`, { cause });
    }
  };
  const database = guarded(() => openDatabase(path, owner));
  const select = (where: string, value: string | number): JournalRow[] =>
    guarded(() =>
      database
        .prepare(`SELECT json FROM repairs WHERE ${where}`)
        .all(value)
        .map(({ json }) => JSON.parse(String(json), (name, each: unknown) => (name === "amount" ? BigInt(String(each)) : each))),
    );
  const upsert = `INSERT INTO repairs VALUES (?, ?, ?, ?)
    ON CONFLICT (key) DO UPDATE SET nonce = excluded.nonce, time_ms = excluded.time_ms, json = excluded.json`;
  return {
    find: (repair) => select("key = ?", keyOfRepair(repair))[0],
    since: (timeMs) => select("time_ms >= ?", timeMs),
    hasNonce: (nonce) => select("nonce = ?", nonce).length > 0,
    put: (row) =>
      void guarded(() =>
        database.prepare(upsert).run(keyOfRepair(row), row.nonce, row.timeMs, JSON.stringify({ ...row, amount: `${row.amount}` })),
      ),
    atomically(step) {
      guarded(() => database.exec("BEGIN IMMEDIATE"));
      try {
        const value = step();
        guarded(() => database.exec("COMMIT"));
        return value;
      } finally {
        if (database.isTransaction) database.exec("ROLLBACK");
      }
    },
    close: () => database.close(),
  };
}

function openDatabase(path: string, { chainId, float, account, asset }: JournalOwner): DatabaseSync {
  mkdirSync(dirname(path), { recursive: true });
  const database = new DatabaseSync(path);
  try {
    database.exec(SCHEMA);
    const text = `the float ${float} of the account ${account} in asset ${asset} on the chain ${chainId}`;
    database.prepare("INSERT OR IGNORE INTO owner VALUES (1, ?)").run(text);
    const { text: stored } = database.prepare("SELECT text FROM owner").get() ?? {};
    if (stored !== text) throw usageFailure(`the journal ${path} belongs to ${stored}; a float and its journal serve one account`);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}
