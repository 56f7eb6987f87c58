/** X59: the file of the receipt history. Each height has an entry in a list that the state root covers. The file keeps the entries and inner
 *  nodes of that list's Merkle tree, so that a proof reads few rows and can pass heights from before the file began.
 *
 *  An entry also covers the events of the markets, which share the file. Its name and their tables are stored data on every chain. */

import type { DatabaseSync, StatementSync } from "node:sqlite";
import { assert } from "../../types/assert.ts";
import { concatBytes } from "../../types/bytes.ts";
import { type ChainId, Height, TimestampMs } from "../../types/ids.ts";
import { type AppendedBlock, ChainDatabase, openChainDatabase } from "./chain_database.ts";
import { sqliteSettings } from "./sqlite.ts";
import { deletionByHeight, deletionByRowId, type Rewinding } from "./undo_log.ts";

export interface RecordedBlock {
  readonly height: Height;
  readonly timeMs: TimestampMs;
  /** 64 bytes each. A chain without markets has none. */
  readonly events: Uint8Array;
  readonly eventsRoot: Uint8Array;
  readonly receiptsRoot: Uint8Array;
}

export const RECEIPTS_FILE = "markets.sqlite";
/** The base names of the indexes that the markets derive from its events. */
export const MARKETS_INDEXES = { orders: "orders", trading: "trading" } as const;
export const RECEIPTS_REWINDING: Rewinding = {
  deletions: [
    deletionByHeight("blocks"),
    deletionByHeight("start"),
    deletionByRowId("places"),
    // A node goes with the last entry that it covers.
    "DELETE FROM nodes WHERE ((position + 1) << level) - 1 > ?",
  ],
  loggedTables: ["slots", "candles", "candle_values"],
};

/** The complete nodes of every eighth level are kept, so each covers 256 kept nodes of the level below. */
export const KEPT_LEVELS = 8;
const FORGOTTEN_AT_ONCE = 64;

const VERSION = 1;
const SETTINGS = sqliteSettings(4_096);
const SCHEMA = `${SETTINGS};
  CREATE TABLE marks (version INTEGER NOT NULL, chain TEXT NOT NULL, first INTEGER NOT NULL, height INTEGER NOT NULL);
  CREATE TABLE blocks (
    height INTEGER PRIMARY KEY, time_ms INTEGER NOT NULL, events_root BLOB NOT NULL, receipts_root BLOB NOT NULL, events BLOB NOT NULL);
  CREATE TABLE nodes (level INTEGER NOT NULL, position INTEGER NOT NULL, root BLOB NOT NULL, PRIMARY KEY (level, position)) WITHOUT ROWID;
  CREATE TABLE slots (
    slot INTEGER NOT NULL, height INTEGER NOT NULL, owner TEXT NOT NULL, number INTEGER NOT NULL, PRIMARY KEY (slot, height)) WITHOUT ROWID;
  CREATE TABLE candles (
    market INTEGER NOT NULL, span INTEGER NOT NULL, start INTEGER NOT NULL, open INTEGER NOT NULL, high INTEGER NOT NULL, low INTEGER NOT NULL,
    close INTEGER NOT NULL, size INTEGER NOT NULL, trades INTEGER NOT NULL, PRIMARY KEY (market, span, start)) WITHOUT ROWID;`;

/** One row for each block in which orders entered a book. It is created at every start, because the files of release 0.2.0 lack it. */
const PLACES = `CREATE TABLE IF NOT EXISTS places (
    last INTEGER PRIMARY KEY, first INTEGER NOT NULL, height INTEGER NOT NULL, time_ms INTEGER NOT NULL)`;

/** X62: the values of the candles of minutes and hours. Release 0.3.0 could not write to `candles` if that had a further column. */
const VALUES = `CREATE TABLE IF NOT EXISTS candle_values (
    market INTEGER NOT NULL, span INTEGER NOT NULL, start INTEGER NOT NULL, value REAL NOT NULL, trades INTEGER NOT NULL,
    PRIMARY KEY (market, span, start)) WITHOUT ROWID`;

/** X230: one row, with the first block after the last gap. `from_ms` is its time, or 0 if the chain had no events before it. */
const START = "CREATE TABLE IF NOT EXISTS start (id INTEGER PRIMARY KEY, height INTEGER NOT NULL, from_ms INTEGER NOT NULL)";

/** Replaces a file that is damaged, or of another chain or format. Throws if the file cannot be used right now. */
export const openReceiptDatabase = ({ file, chainId }: { readonly file: string; readonly chainId: ChainId }): DatabaseSync =>
  openChainDatabase({ file, chainId, version: VERSION, settings: SETTINGS, schema: SCHEMA });

export class ReceiptFile extends ChainDatabase {
  readonly #statements: ReturnType<typeof prepareStatements>;

  constructor(database: DatabaseSync) {
    super(database, RECEIPTS_REWINDING);
    database.exec(PLACES);
    database.exec(VALUES);
    database.exec(START);
    this.#statements = prepareStatements(database);
    // An earlier release did not note its gaps, so only the blocks that it has kept are sure.
    if (this.height > 0 && this.#statements.findStart.get() === undefined) this.noteStart(this.first, this.knownFromMs);
  }

  /** Appends blocks, in order. After a gap, only the heights that follow it are known. */
  writeEntries(blocks: readonly (RecordedBlock & AppendedBlock)[]): void {
    this.append(blocks, (block) => this.insertBlock(block));
  }

  protected insertBlock({ height, timeMs, eventsRoot, receiptsRoot, events }: RecordedBlock): void {
    this.#statements.insertBlock.run(height, timeMs, eventsRoot, receiptsRoot, events);
  }

  /** Call it before the first block after a gap is written. */
  noteStart(height: Height, fromMs: number): void {
    this.#statements.setStart.run(height, fromMs);
  }

  /** The file has all events from this time on. 0: since the chain has any. */
  get knownFromMs(): number {
    const start = this.#statements.findStart.get();
    if (start !== undefined && Number(start.height) >= this.first) return Number(start.from_ms);
    return this.first <= 1 ? 0 : (this.timeAt(this.first) ?? this.timeAt(this.height) ?? 0);
  }

  timeAt(height: number): number | undefined {
    return this.#statements.findTime.get(height)?.time_ms as number | undefined;
  }

  blockAt(height: Height): RecordedBlock | undefined {
    const row = height < this.first ? undefined : this.#statements.findBlock.get(height);
    if (row === undefined) return undefined;
    const [eventsRoot, receiptsRoot, events] = [row.events_root, row.receipts_root, row.events] as Uint8Array[];
    assert(eventsRoot !== undefined && receiptsRoot !== undefined && events !== undefined, "a row has all of its columns");
    return { height, timeMs: TimestampMs.of(Number(row.time_ms)), events, eventsRoot, receiptsRoot };
  }

  /** Events root ‖ receipts root of a height, whose hash is its entry. */
  rootsAt(height: number): Uint8Array | undefined {
    const row = this.#statements.findRoots.get(height);
    return row && concatBytes([row.events_root as Uint8Array, row.receipts_root as Uint8Array]);
  }

  /** A node of the Merkle tree over all entries. Undefined: it is not kept. */
  nodeAt(level: number, position: number): Uint8Array | undefined {
    return this.#statements.findNode.get(level, position)?.root as Uint8Array | undefined;
  }

  keepNode(level: number, position: number, root: Uint8Array): void {
    this.#statements.insertNode.run(level, position, root);
  }

  /** Deletes a few heights. Returns false when nothing below `below` is left. The Merkle nodes stay. */
  forgetSome(below: Height): boolean {
    if (below <= this.first) return false;
    const first = Height.of(Math.min(below, this.first + FORGOTTEN_AT_ONCE));
    this.forgetBelow(first);
    this.setFirst(first);
    return true;
  }

  protected forgetBelow(first: Height): void {
    // Proofs of the first heights need the roots of all that share a kept node with them.
    this.#statements.forgetEvents.run(this.first, first);
    this.#statements.forget.run(first - (first % 2 ** KEPT_LEVELS));
  }
}

function prepareStatements(database: DatabaseSync) {
  const prepare = (sql: string): StatementSync => database.prepare(sql);
  return {
    insertBlock: prepare("INSERT INTO blocks VALUES (?, ?, ?, ?, ?)"),
    findBlock: prepare("SELECT time_ms, events_root, receipts_root, events FROM blocks WHERE height = ?"),
    findTime: prepare("SELECT time_ms FROM blocks WHERE height = ?"),
    setStart: prepare("INSERT OR REPLACE INTO start VALUES (0, ?, ?)"),
    findRoots: prepare("SELECT events_root, receipts_root FROM blocks WHERE height = ?"),
    findNode: prepare("SELECT root FROM nodes WHERE level = ? AND position = ?"),
    insertNode: prepare("INSERT OR REPLACE INTO nodes VALUES (?, ?, ?)"),
    forgetEvents: prepare("UPDATE blocks SET events = x'' WHERE height >= ? AND height < ?"),
    forget: prepare("DELETE FROM blocks WHERE height < ?"),
    findStart: prepare("SELECT height, from_ms FROM start"),
  };
}
