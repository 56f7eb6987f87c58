/** Stores the events of the markets by block, and candles of the trades, in the file of the receipt history. Only executing blocks produces
 *  events: after a crash the replayed blocks bring the last ones again, and a node that started from a snapshot has those after the snapshot. */

import type { DatabaseSync, StatementSync } from "node:sqlite";
import type { AppendedBlock } from "../../../../storage/indexes/chain_database.ts";
import { openReceiptDatabase, ReceiptFile, type RecordedBlock } from "../../../../storage/indexes/receipt_file.ts";
import { type AccountId, type ChainId, type Height, TimestampMs } from "../../../../types/ids.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import { placesIn } from "./event_scan.ts";

export type MarketBlock = RecordedBlock;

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

export class MarketEvents extends ReceiptFile {
  readonly #statements: ReturnType<typeof prepareStatements>;
  readonly #tradedHeights = new Map<number, number>();

  private constructor(database: DatabaseSync) {
    super(database);
    this.#statements = prepareStatements(database);
  }

  /** Replaces a file that is damaged, or of another chain or format. Throws if the file cannot be used right now. */
  static open(named: { readonly file: string; readonly chainId: ChainId }): MarketEvents {
    return new MarketEvents(openReceiptDatabase(named));
  }

  /** Appends blocks, in order. After a gap, only the heights that follow it are known. */
  write(blocks: readonly WrittenBlock[]): void {
    this.append(blocks, (block) => this.#insert(block));
  }

  #insert(block: WrittenBlock): void {
    const { height, timeMs, events, names, trades } = block;
    const { insertSlot, addTrades, addValue } = this.#statements;
    this.insertBlock(block);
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

  /** The candles of a minute or more, which pruning leaves, have all trades from this time on. */
  get tradesFromMs(): number {
    return Number(this.#statements.findStart.get()?.from_ms ?? 0);
  }

  /** The height of the last block with a trade in this market that was written since the file was opened, or 0. */
  tradedHeightOf(market: number): number {
    return this.#tradedHeights.get(market) ?? 0;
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

  /** Candles of a minute or more stay. */
  protected override forgetBelow(first: Height): void {
    this.#statements.forgetSeconds.run(first - 1);
    this.#statements.forgetPlaces.run(first);
    super.forgetBelow(first);
  }
}

function prepareStatements(database: DatabaseSync) {
  const prepare = (sql: string): StatementSync => database.prepare(sql);
  return {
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
    findStart: prepare("SELECT height, from_ms FROM start"),
    findSlot: prepare("SELECT owner, number FROM slots WHERE slot = ? AND height <= ? ORDER BY height DESC LIMIT 1"),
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
