/** Stores the events of the markets by block, and candles of the trades, in an SQLite file beside the store. Only executing blocks produces events:
 *  after a crash the replayed blocks bring the last ones again, and a node that started from a snapshot has those after the snapshot.
 *
 *  X59: each height has an entry in a list that the state root covers. The file keeps inner nodes of that list's Merkle tree, so that a proof reads
 *  few rows and can pass heights from before the file began. */

import type { DatabaseSync, StatementSync } from "node:sqlite";
import { type AppendedBlock, ChainDatabase, openChainDatabase } from "../../../../storage/indexes/chain_database.ts";
import { sqliteSettings } from "../../../../storage/indexes/sqlite.ts";
import { deletionByHeight, deletionByRowId, type Rewinding } from "../../../../storage/indexes/undo_log.ts";
import { assert } from "../../../../types/assert.ts";
import { concatBytes } from "../../../../types/bytes.ts";
import { type AccountId, type ChainId, Height, TimestampMs } from "../../../../types/ids.ts";
import type { SubaccountId } from "../../../types/markets/markets.ts";
import { placesIn } from "./event_scan.ts";

export interface MarketBlock {
  readonly height: Height;
  readonly timeMs: TimestampMs;
  /** 64 bytes each (exchange/types/markets/market_event.ts). */
  readonly events: Uint8Array;
  readonly eventsRoot: Uint8Array;
  readonly receiptsRoot: Uint8Array;
}

/** The trades of one block in one market. */
export interface BlockTrades {
  readonly market: number;
  /** In ticks. */
  readonly open: number;
  readonly high: number;
  readonly low: number;
  readonly close: number;
  /** In lots. */
  readonly size: number;
  /** The sum of ticks times lots, which is rounded beyond 2^53. */
  readonly value: number;
  readonly trades: number;
}

export interface Candle extends Omit<BlockTrades, "value"> {
  readonly startMs: TimestampMs;
}

export const CANDLE_SPANS_MS = { "1s": 1_000, "1m": 60_000, "1h": 3_600_000, "1d": 86_400_000 } as const;
export type CandleSpan = keyof typeof CANDLE_SPANS_MS;

/** The subaccount that a slot stands for, from this height on. */
export interface SlotName extends SubaccountId {
  readonly slot: number;
}

export interface WrittenBlock extends MarketBlock, AppendedBlock {
  readonly names: readonly SlotName[];
  readonly trades: readonly BlockTrades[];
}

export const MARKETS_FILE = "markets.sqlite";
/** The base names of the indexes that point into its events. */
export const MARKETS_INDEXES = { orders: "orders", trading: "trading" } as const;
export const MARKETS_REWINDING: Rewinding = {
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

export class MarketEvents extends ChainDatabase {
  readonly #statements: ReturnType<typeof prepareStatements>;
  readonly #tradedHeights = new Map<number, number>();

  private constructor(database: DatabaseSync) {
    super(database, MARKETS_REWINDING);
    database.exec(PLACES);
    database.exec(VALUES);
    database.exec(START);
    this.#statements = prepareStatements(database);
    // An earlier release did not note its gaps, so only the blocks that it has kept are sure.
    if (this.height > 0 && this.#statements.findStart.get() === undefined) this.noteStart(this.first, this.knownFromMs);
  }

  /** Replaces a file that is damaged, or of another chain or format. Throws if the file cannot be used right now. */
  static open({ file, chainId }: { readonly file: string; readonly chainId: ChainId }): MarketEvents {
    return new MarketEvents(openChainDatabase({ file, chainId, version: VERSION, settings: SETTINGS, schema: SCHEMA }));
  }

  /** Appends blocks, in order. After a gap, only the heights that follow it are known. */
  write(blocks: readonly WrittenBlock[]): void {
    this.append(blocks, (block) => this.#insert(block));
  }

  #insert({ height, timeMs, events, eventsRoot, receiptsRoot, names, trades }: WrittenBlock): void {
    const { insertBlock, insertSlot, addTrades, addValue } = this.#statements;
    insertBlock.run(height, timeMs, eventsRoot, receiptsRoot, events);
    const places = placesIn(events);
    if (places !== undefined) this.#statements.insertPlaces.run(places.last, places.first, height, timeMs);
    for (const { slot, owner, number } of names) insertSlot.run(slot, height, owner, number);
    for (const { market, open, high, low, close, size, value, trades: count } of trades) {
      this.#tradedHeights.set(market, height);
      for (const span of Object.values(CANDLE_SPANS_MS))
        addTrades.run(market, span, timeMs - (timeMs % span), open, high, low, close, size, count);
      for (const span of [CANDLE_SPANS_MS["1m"], CANDLE_SPANS_MS["1h"]]) addValue.run(market, span, timeMs - (timeMs % span), value, count);
    }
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

  /** The same for the candles of a minute or more, which pruning leaves. */
  get tradesFromMs(): number {
    return Number(this.#statements.findStart.get()?.from_ms ?? 0);
  }

  timeAt(height: number): number | undefined {
    return this.#statements.findTime.get(height)?.time_ms as number | undefined;
  }

  /** The height of the last block with a trade in this market that was written since the file was opened, or 0. */
  tradedHeightOf(market: number): number {
    return this.#tradedHeights.get(market) ?? 0;
  }

  blockAt(height: Height): MarketBlock | undefined {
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

  /** The subaccount that a slot stood for at this height. */
  nameOf(slot: number, height: Height): SubaccountId | undefined {
    const row = this.#statements.findSlot.get(slot, height);
    return row && { owner: row.owner as AccountId, number: Number(row.number) };
  }

  /** When the order with this time priority entered the book. Undefined: this node lacks that block. */
  placedMsOf(place: number): number | undefined {
    const row = this.#statements.findPlace.get(place);
    return row !== undefined && Number(row.first) <= place ? Number(row.time_ms) : undefined;
  }

  /** The last candles that start before `beforeMs`, the oldest first. A span without a trade has none. */
  candles(query: { readonly market: number; readonly span: CandleSpan; readonly beforeMs: number; readonly count: number }): Candle[] {
    const { market, span, beforeMs, count } = query;
    const rows = this.#statements.findCandles.all(market, CANDLE_SPANS_MS[span], beforeMs, count);
    return rows.reverse().map((row) => ({
      market,
      startMs: TimestampMs.of(Number(row.start)),
      open: Number(row.open),
      high: Number(row.high),
      low: Number(row.low),
      close: Number(row.close),
      size: Number(row.size),
      trades: Number(row.trades),
    }));
  }

  /** The value of the candles that start from `fromMs` and before `beforeMs`, and the number of trades that it covers. */
  valueIn(query: { readonly market: number; readonly span: "1m" | "1h"; readonly fromMs: number; readonly beforeMs: number }) {
    const row = this.#statements.sumValues.get(query.market, CANDLE_SPANS_MS[query.span], query.fromMs, query.beforeMs);
    return { value: Number(row?.value), trades: Number(row?.trades) };
  }

  /** Deletes a few heights. Returns false when nothing below `below` is left. Candles of a minute or more and the Merkle nodes stay. */
  forgetSome(below: Height): boolean {
    if (below <= this.first) return false;
    const first = Height.of(Math.min(below, this.first + FORGOTTEN_AT_ONCE));
    this.#statements.forgetSeconds.run(first - 1);
    this.#statements.forgetPlaces.run(first);
    // Proofs of the first heights need the roots of all that share a kept node with them.
    this.#statements.forgetEvents.run(this.first, first);
    this.#statements.forget.run(first - (first % 2 ** KEPT_LEVELS));
    this.setFirst(first);
    return true;
  }
}

function prepareStatements(database: DatabaseSync) {
  const prepare = (sql: string): StatementSync => database.prepare(sql);
  return {
    insertBlock: prepare("INSERT INTO blocks VALUES (?, ?, ?, ?, ?)"),
    insertSlot: prepare("INSERT OR REPLACE INTO slots VALUES (?, ?, ?, ?)"),
    insertPlaces: prepare("INSERT OR REPLACE INTO places VALUES (?, ?, ?, ?)"),
    findPlace: prepare("SELECT first, time_ms FROM places WHERE last >= ? ORDER BY last LIMIT 1"),
    // Heights ascend with the key, so this reads only the rows that it deletes, and one more.
    forgetPlaces: prepare(
      "DELETE FROM places WHERE last < coalesce((SELECT last FROM places WHERE height >= ? ORDER BY last LIMIT 1), 1 << 62)",
    ),
    addTrades: prepare(`INSERT INTO candles VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET
      high = max(high, excluded.high), low = min(low, excluded.low), close = excluded.close, size = size + excluded.size,
      trades = trades + excluded.trades`),
    addValue: prepare(`INSERT INTO candle_values VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET
      value = value + excluded.value, trades = trades + excluded.trades`),
    sumValues: prepare(
      "SELECT total(value) AS value, total(trades) AS trades FROM candle_values WHERE market = ? AND span = ? AND start >= ? AND start < ?",
    ),
    findBlock: prepare("SELECT time_ms, events_root, receipts_root, events FROM blocks WHERE height = ?"),
    findTime: prepare("SELECT time_ms FROM blocks WHERE height = ?"),
    findStart: prepare("SELECT height, from_ms FROM start"),
    setStart: prepare("INSERT OR REPLACE INTO start VALUES (0, ?, ?)"),
    findRoots: prepare("SELECT events_root, receipts_root FROM blocks WHERE height = ?"),
    findNode: prepare("SELECT root FROM nodes WHERE level = ? AND position = ?"),
    insertNode: prepare("INSERT OR REPLACE INTO nodes VALUES (?, ?, ?)"),
    findSlot: prepare("SELECT owner, number FROM slots WHERE slot = ? AND height <= ? ORDER BY height DESC LIMIT 1"),
    forgetEvents: prepare("UPDATE blocks SET events = x'' WHERE height >= ? AND height < ?"),
    forget: prepare("DELETE FROM blocks WHERE height < ?"),
    // Markets are looked up one by one, so that only rows to be deleted are read. The last second may continue in the next block.
    forgetSeconds: prepare(`WITH RECURSIVE traded (market) AS (
        SELECT min(market) FROM candles UNION ALL
        SELECT (SELECT min(market) FROM candles WHERE market > traded.market) FROM traded WHERE market IS NOT NULL)
      DELETE FROM candles WHERE market IN traded AND span = 1000 AND start <= (SELECT time_ms - 1000 FROM blocks WHERE height = ?)`),
    findCandles: prepare(
      "SELECT start, open, high, low, close, size, trades FROM candles WHERE market = ? AND span = ? AND start < ? ORDER BY start DESC LIMIT ?",
    ),
  };
}
