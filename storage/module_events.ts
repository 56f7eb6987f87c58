/** The events of declared modules, indexed by key, in an SQLite file next to the store. It is written behind execution. Only executing
 *  blocks produces events: after a crash the replayed blocks restore the last ones, and a state-synced node has only those after its
 *  snapshot. */

import type { DatabaseSync, StatementSync } from "node:sqlite";
import { type ChainId, Height, TimestampMs } from "../types/ids.ts";
import type { EventPosition } from "../types/rpc/values.ts";
import { ChainDatabase, inTransaction, openChainDatabase } from "./indexes/chain_database.ts";
import { sqliteSettings } from "./indexes/sqlite.ts";
import { deletionByHeight, type Rewinding } from "./indexes/undo_log.ts";

export interface StoredEvent extends EventPosition {
  readonly timeMs: TimestampMs;
  /** JSON, so that it stays readable after an upgrade has changed the module's declaration. */
  readonly text: string;
}

export interface EventsOfBlock {
  readonly height: Height;
  readonly timeMs: TimestampMs;
  /** `find` returns the event under each of its `keys`. */
  readonly events: readonly { readonly text: string; readonly keys: readonly Uint8Array[] }[];
}

export const MODULE_EVENTS_FILE = "events.sqlite";
export const MODULE_EVENTS_REWINDING: Rewinding = { deletions: ["events", "keys"].map(deletionByHeight), loggedTables: [] };

const VERSION = 1;
const HEIGHTS_FORGOTTEN_AT_ONCE = 16;
const SETTINGS = sqliteSettings(4_096);
const SCHEMA = `${SETTINGS};
  CREATE TABLE marks (version INTEGER NOT NULL, chain TEXT NOT NULL, first INTEGER NOT NULL, height INTEGER NOT NULL);
  CREATE TABLE events (
    height INTEGER NOT NULL, position INTEGER NOT NULL, time_ms INTEGER NOT NULL, text TEXT NOT NULL, PRIMARY KEY (height, position)) WITHOUT ROWID;
  CREATE TABLE keys (key BLOB NOT NULL, height INTEGER NOT NULL, position INTEGER NOT NULL, PRIMARY KEY (key, height, position)) WITHOUT ROWID;
  CREATE INDEX keys_by_height ON keys (height);`;

export class ModuleEvents extends ChainDatabase {
  readonly #database: DatabaseSync;
  readonly #statements: ReturnType<typeof prepareStatements>;

  private constructor(database: DatabaseSync) {
    super(database, MODULE_EVENTS_REWINDING);
    this.#database = database;
    this.#statements = prepareStatements(database);
  }

  /** Replaces a file that is damaged, or of another chain or format. Throws when the file cannot be used now. */
  static open({ file, chainId }: { readonly file: string; readonly chainId: ChainId }): ModuleEvents {
    return new ModuleEvents(openChainDatabase({ file, chainId, version: VERSION, settings: SETTINGS, schema: SCHEMA }));
  }

  /** Appends blocks in ascending order, atomically. After a gap, `first` moves to the first block after it. */
  write(blocks: readonly EventsOfBlock[]): void {
    const { insertEvent, insertKey } = this.#statements;
    this.append(blocks, ({ height, timeMs, events }) => {
      for (const [index, { text, keys }] of events.entries()) {
        insertEvent.run(height, index, timeMs, text);
        for (const key of keys) insertKey.run(key, height, index);
      }
    });
  }

  /** The newest `count` events with this key that lie below `before` and not below `fromHeight`, newest first. */
  find(key: Uint8Array, range: { readonly fromHeight: Height; readonly before: EventPosition; readonly count: number }): StoredEvent[] {
    const { fromHeight, before, count } = range;
    return this.#statements.find.all(key, Math.max(fromHeight, this.first), before.height, before.index, count).map((row) => ({
      height: Height.of(Number(row.height)),
      index: Number(row.position),
      timeMs: TimestampMs.of(Number(row.time_ms)),
      text: String(row.text),
    }));
  }

  /** Deletes a few heights below `below`; false when none is left. */
  forgetSome(below: Height, heightsMax: number = HEIGHTS_FORGOTTEN_AT_ONCE): boolean {
    const { oldest, forgetEvents, forgetKeys } = this.#statements;
    if (below > this.first) this.setFirst(below);
    const from = Number(oldest.get()?.height ?? below);
    if (from >= below) return false;
    const to = Math.min(below, from + heightsMax);
    inTransaction(this.#database, () => {
      forgetKeys.run(to);
      forgetEvents.run(to);
    });
    return true;
  }
}

function prepareStatements(database: DatabaseSync) {
  const prepare = (sql: string): StatementSync => database.prepare(sql);
  return {
    insertEvent: prepare("INSERT INTO events VALUES (?, ?, ?, ?)"),
    insertKey: prepare("INSERT INTO keys VALUES (?, ?, ?)"),
    find: prepare(`SELECT height, position, time_ms, text FROM keys JOIN events USING (height, position)
      WHERE key = ? AND keys.height >= ? AND (keys.height, keys.position) < (?, ?) ORDER BY keys.height DESC, keys.position DESC LIMIT ?`),
    oldest: prepare("SELECT min(height) AS height FROM events"),
    forgetKeys: prepare("DELETE FROM keys WHERE height < ?"),
    forgetEvents: prepare("DELETE FROM events WHERE height < ?"),
  };
}
