/** All that the gateway must remember, in one SQLite file: sequence numbers, orders, reports, and how far it has read the chain. A change
 *  and the reports about it are one transaction (FX1, FX2). */

import { randomInt } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync, type SQLInputValue, type StatementSync } from "node:sqlite";
import { CommandFailure, messageOf, usageFailure } from "../../node/command/failure.ts";
import type { Message } from "./message.ts";
import { isLive, type Order } from "./order.ts";

export interface Counters {
  /** The MsgSeqNum that the client must send next, and the gateway's next one. */
  nextIn: number;
  nextOut: number;
  /** FX4: the client has processed every message below this MsgSeqNum. */
  confirmedBelow: number;
  /** The last block whose events are reported. */
  height: number;
  lastId: number;
  /** FX11: the client still used these sequence numbers at this time of its own clock. */
  usedMs: number;
  /** FX14: the ClOrdIDs below this position are those of earlier trading days. */
  firstNameOfDay: number;
}

export interface SentReport extends Message {
  readonly sequence: number;
  readonly sentMs: number;
}

export interface StoreOptions {
  readonly directory: string;
  /** What the file belongs to: the chain, the keys and the session. It refuses to open for anything else. */
  readonly identity: Readonly<Record<string, string>>;
  /** FX8: how many confirmed reports and how many ClOrdIDs are kept. */
  readonly keptMax: number;
}

const FORMAT = "1";
const SCHEMA = `
  CREATE TABLE IF NOT EXISTS settings (name TEXT PRIMARY KEY, value TEXT NOT NULL);
  CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, isLive INTEGER NOT NULL, json TEXT NOT NULL);
  CREATE TABLE IF NOT EXISTS names (position INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, orderId INTEGER NOT NULL);
  CREATE INDEX IF NOT EXISTS namesByOrder ON names (orderId);
  CREATE TRIGGER IF NOT EXISTS forgetOrder AFTER DELETE ON names BEGIN
    DELETE FROM orders WHERE id = old.orderId AND NOT isLive AND NOT EXISTS (SELECT 1 FROM names WHERE orderId = old.orderId);
  END;
  CREATE TABLE IF NOT EXISTS reports (position INTEGER PRIMARY KEY, sequence INTEGER, sentMs INTEGER, json TEXT NOT NULL);
  CREATE INDEX IF NOT EXISTS reportsBySequence ON reports (sequence);`;

export class Store {
  /** Change them only within `atomically`. */
  readonly counters: Counters;
  /** The reports that the client has not confirmed, sent or not. */
  backlog = 0;
  readonly #database: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();
  readonly #keptMax: number;

  /** Throws CommandFailure. */
  constructor({ directory, identity, keptMax }: StoreOptions) {
    this.#database = openDatabase(directory);
    this.#keptMax = keptMax;
    for (const [name, value] of Object.entries({ format: FORMAT, ...identity })) {
      const stored = this.#setting(name, value);
      if (stored === value) continue;
      this.close();
      throw usageFailure(`${directory} belongs to another session: its ${name} is ${stored}, not ${value}; choose another --data`);
    }
    // X15: other programs number the subaccount's orders by the time in ms. A random start keeps clear of them and of other gateways.
    const first = { nextIn: 1, nextOut: 1, confirmedBelow: 1, height: 0, lastId: 2 ** 51 + randomInt(2 ** 47) };
    // A file of release 0.3.0 lacks these two. Its last report is the latest time that it knows.
    const [last] = this.#all<{ sentMs: number }>("SELECT sentMs FROM reports WHERE sequence IS NOT NULL ORDER BY sequence DESC LIMIT 1");
    const ofDay = { usedMs: last?.sentMs ?? 0, firstNameOfDay: 1 };
    this.counters = { ...ofDay, ...(JSON.parse(this.#setting("counters", JSON.stringify(first))) as typeof first) };
    this.#countBacklog();
  }

  /** Returns once all is on disk. After a throw, memory is ahead of the disk, and the gateway must stop. */
  atomically<T>(change: () => T): T {
    this.#run("BEGIN");
    const result = change();
    const counters = JSON.stringify(this.counters);
    this.#run("UPDATE settings SET value = ? WHERE name = 'counters' AND value != ?", counters, counters);
    this.#run("COMMIT");
    return result;
  }

  /** For orders and executions. */
  nextId(): number {
    return ++this.counters.lastId;
  }

  liveOrders(): readonly Order[] {
    return this.#all<{ json: string }>("SELECT json FROM orders WHERE isLive ORDER BY id").map(({ json }) => JSON.parse(json) as Order);
  }

  orderNamed(clOrdId: string): Order | undefined {
    const [row] = this.#all<{ json: string }>("SELECT json FROM names JOIN orders ON orders.id = orderId WHERE name = ?", clOrdId);
    return row && (JSON.parse(row.json) as Order);
  }

  saveOrder(order: Order): void {
    this.#run("INSERT OR REPLACE INTO orders VALUES (?, ?, ?)", order.id, Number(isLive(order)), JSON.stringify(order));
    // An order is forgotten with its last name, so one that has outlived its names needs one again.
    if (!isLive(order)) this.name(order.fields.ClOrdID ?? "", order);
  }

  name(clOrdId: string, { id }: Order): void {
    this.#run("INSERT OR IGNORE INTO names VALUES (?, ?, ?)", this.#nextNamePosition(), clOrdId, id);
    this.#run("DELETE FROM names WHERE position <= (SELECT max(position) FROM names) - ?", this.#keptMax);
  }

  /** FX14: a new trading day begins. The names stay for status requests, until they are used again. */
  releaseNames(): void {
    this.counters.firstNameOfDay = this.#nextNamePosition();
  }

  isReleased(clOrdId: string): boolean {
    return this.#all("SELECT 1 FROM names WHERE name = ? AND position < ?", clOrdId, this.counters.firstNameOfDay).length > 0;
  }

  forgetName(clOrdId: string): void {
    this.#run("DELETE FROM names WHERE name = ?", clOrdId);
  }

  /** A report gets its MsgSeqNum only when it is sent, so a reset of the numbers does not lose it. */
  queue(report: Message): void {
    this.#run("INSERT INTO reports (json) VALUES (?)", JSON.stringify(report));
    this.backlog++;
  }

  /** Numbers the oldest reports that wait. */
  takeQueued(count: number): readonly SentReport[] {
    const sentMs = Date.now();
    const sql = "SELECT position, json FROM reports WHERE sequence IS NULL ORDER BY position LIMIT ?";
    return this.#all<{ position: number; json: string }>(sql, count).map(({ position, json }) => {
      const sequence = this.counters.nextOut++;
      this.#run("UPDATE reports SET sequence = ?, sentMs = ? WHERE position = ?", sequence, sentMs, position);
      return { ...(JSON.parse(json) as Message), sequence, sentMs };
    });
  }

  sentReports({ from, to, count }: Readonly<Record<"from" | "to" | "count", number>>): readonly SentReport[] {
    const sql = "SELECT sequence, sentMs, json FROM reports WHERE sequence BETWEEN ? AND ? ORDER BY sequence LIMIT ?";
    const rows = this.#all<{ sequence: number; sentMs: number; json: string }>(sql, from, to, count);
    return rows.map(({ sequence, sentMs, json }) => ({ ...(JSON.parse(json) as Message), sequence, sentMs }));
  }

  confirmBelow(sequence: number): void {
    this.counters.confirmedBelow = sequence;
    this.#run("DELETE FROM reports WHERE sequence < ?", sequence - this.#keptMax);
    this.#countBacklog();
  }

  /** FX4: what the client may have missed waits again, marked as a possible resend. A Reject names a number that means nothing now. */
  resetSequences(): void {
    this.#run("DELETE FROM reports WHERE sequence < ? OR json ->> 'type' = '3'", this.counters.confirmedBelow);
    this.#run("UPDATE reports SET sequence = NULL, json = json_set(json, '$.fields.PossResend', 'Y') WHERE sequence IS NOT NULL");
    Object.assign(this.counters, { nextIn: 1, nextOut: 1, confirmedBelow: 1 });
    this.#countBacklog();
  }

  /** Drops a transaction that has not ended. */
  close(): void {
    this.#database.close();
  }

  /** SQLite by itself would use the position of a forgotten name again. */
  #nextNamePosition(): number {
    const [row] = this.#all<{ last: number | null }>("SELECT max(position) AS last FROM names");
    return Math.max((row?.last ?? 0) + 1, this.counters.firstNameOfDay);
  }

  #countBacklog(): void {
    const sql = "SELECT count(*) AS count FROM reports WHERE sequence IS NULL OR sequence >= ?";
    this.backlog = this.#all<{ count: number }>(sql, this.counters.confirmedBelow)[0]?.count ?? 0;
  }

  /** The stored value, which is `first` in a new file. */
  #setting(name: string, first: string): string {
    this.#run("INSERT OR IGNORE INTO settings VALUES (?, ?)", name, first);
    return this.#all<{ value: string }>("SELECT value FROM settings WHERE name = ?", name)[0]?.value ?? first;
  }

  #all<Row>(sql: string, ...values: SQLInputValue[]): readonly Row[] {
    return this.#prepared(sql).all(...values) as Row[];
  }

  #run(sql: string, ...values: SQLInputValue[]): void {
    this.#prepared(sql).run(...values);
  }

  #prepared(sql: string): StatementSync {
    const statement = this.#statements.get(sql) ?? this.#database.prepare(sql);
    this.#statements.set(sql, statement);
    return statement;
  }
}

/** The exclusive lock keeps a second gateway out, and ends with the process. */
function openDatabase(directory: string): DatabaseSync {
  let database: DatabaseSync | undefined;
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    database = new DatabaseSync(join(directory, "fix.sqlite"));
    database.exec(`PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
      BEGIN EXCLUSIVE; ${SCHEMA} COMMIT;`);
    return database;
  } catch (cause) {
    database?.close();
    const why = /locked/.test(messageOf(cause)) ? "another gateway uses it; stop that one, or choose another --data" : messageOf(cause);
    throw new CommandFailure("environment", `${directory} cannot be opened: ${why}`, { cause });
  }
}
