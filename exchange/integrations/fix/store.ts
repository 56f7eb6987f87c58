/** All that the gateway must remember, in one SQLite file: the order layer's tables, sequence numbers and reports. A change and the reports
 *  about it are one transaction (FX1, FX2). */

import { SqliteStore } from "../orders/sqlite_store.ts";
import type { Counters as OrderCounters } from "../orders/store.ts";
import { upgradeOrder } from "./first_format.ts";
import type { Message } from "./message.ts";
import type { Data } from "./order.ts";

export interface Counters extends OrderCounters {
  /** The MsgSeqNum that the client must send next, and the gateway's next one. */
  nextIn: number;
  nextOut: number;
  /** FX4: the client has processed every message below this MsgSeqNum. */
  confirmedBelow: number;
  /** FX11: the client still used these sequence numbers at this time of its own clock. */
  usedMs: number;
  /** FX14: the ClOrdIDs below this position are those of earlier trading days. */
  firstNameOfDay: number;
  /** FX15: the subaccounts whose timer the gateway may have set. */
  timed: readonly number[];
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

const SCHEMA = `
  CREATE TABLE IF NOT EXISTS reports (position INTEGER PRIMARY KEY, sequence INTEGER, sentMs INTEGER, json TEXT NOT NULL);
  CREATE INDEX IF NOT EXISTS reportsBySequence ON reports (sequence);`;

/** Change `counters` only within `atomically`. */
export class Store extends SqliteStore<Data, Counters> {
  /** The reports that the client has not confirmed, sent or not. */
  backlog = 0;
  readonly #keptMax: number;

  /** Throws CommandFailure. */
  constructor(options: StoreOptions) {
    super({ ...options, file: "fix.sqlite", schema: SCHEMA, upgrade: upgradeOrder });
    this.#keptMax = options.keptMax;
    // A file of release 0.3.0 lacks the last three. Its last report is the latest time that it knows.
    const [last] = this.all<{ sentMs: number }>("SELECT sentMs FROM reports WHERE sequence IS NOT NULL ORDER BY sequence DESC LIMIT 1");
    const first = { nextIn: 1, nextOut: 1, confirmedBelow: 1, usedMs: last?.sentMs ?? 0, firstNameOfDay: 1, timed: [] };
    Object.assign(this.counters, { ...first, ...this.counters });
    this.#countBacklog();
  }

  /** Returns once all is on disk. After a throw, memory is ahead of the disk, and the gateway must stop. */
  atomically<T>(change: () => T): T {
    const result = this.write(change);
    this.commit();
    return result;
  }

  /** FX14: a new trading day begins. The names stay for status requests, until they are used again. */
  releaseNames(): void {
    this.counters.firstNameOfDay = this.nextNamePosition();
  }

  isReleased(clOrdId: string): boolean {
    return this.all("SELECT 1 FROM names WHERE name = ? AND position < ?", clOrdId, this.counters.firstNameOfDay).length > 0;
  }

  /** A report gets its MsgSeqNum only when it is sent, so a reset of the numbers does not lose it. */
  queue(report: Message): void {
    this.run("INSERT INTO reports (json) VALUES (?)", JSON.stringify(report));
    this.backlog++;
  }

  /** Numbers the oldest reports that wait. */
  takeQueued(count: number): readonly SentReport[] {
    const sentMs = Date.now();
    const sql = "SELECT position, json FROM reports WHERE sequence IS NULL ORDER BY position LIMIT ?";
    return this.all<{ position: number; json: string }>(sql, count).map(({ position, json }) => {
      const sequence = this.counters.nextOut++;
      this.run("UPDATE reports SET sequence = ?, sentMs = ? WHERE position = ?", sequence, sentMs, position);
      return { ...(JSON.parse(json) as Message), sequence, sentMs };
    });
  }

  sentReports({ from, to, count }: Readonly<Record<"from" | "to" | "count", number>>): readonly SentReport[] {
    const sql = "SELECT sequence, sentMs, json FROM reports WHERE sequence BETWEEN ? AND ? ORDER BY sequence LIMIT ?";
    const rows = this.all<{ sequence: number; sentMs: number; json: string }>(sql, from, to, count);
    return rows.map(({ sequence, sentMs, json }) => ({ ...(JSON.parse(json) as Message), sequence, sentMs }));
  }

  confirmBelow(sequence: number): void {
    this.counters.confirmedBelow = sequence;
    this.run("DELETE FROM reports WHERE sequence < ?", sequence - this.#keptMax);
    this.#countBacklog();
  }

  /** FX4: what the client may have missed waits again, marked as a possible resend. A Reject names a number that means nothing now. */
  resetSequences(): void {
    this.run("DELETE FROM reports WHERE sequence < ? OR json ->> 'type' = '3'", this.counters.confirmedBelow);
    this.run("UPDATE reports SET sequence = NULL, json = json_set(json, '$.fields.PossResend', 'Y') WHERE sequence IS NOT NULL");
    Object.assign(this.counters, { nextIn: 1, nextOut: 1, confirmedBelow: 1 });
    this.#countBacklog();
  }

  /** FX14: a file may lack the positions just below the day's first. */
  protected override nextNamePosition(): number {
    return Math.max(super.nextNamePosition(), this.counters.firstNameOfDay);
  }

  #countBacklog(): void {
    const sql = "SELECT count(*) AS count FROM reports WHERE sequence IS NULL OR sequence >= ?";
    this.backlog = this.all<{ count: number }>(sql, this.counters.confirmedBelow)[0]?.count ?? 0;
  }
}
