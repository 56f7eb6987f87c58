/** Stores the history of margin accounts in an SQLite file beside the store (X233, X234). Only executing blocks produces it: after a crash
 *  the replayed blocks bring the last ones again, and a node that started from a snapshot has what came after the snapshot. */

import type { DatabaseSync } from "node:sqlite";
import { ChainDatabase, inTransaction, openChainDatabase } from "../../../../storage/indexes/chain_database.ts";
import { sqliteSettings } from "../../../../storage/indexes/sqlite.ts";
import { deletionByHeight, type Rewinding } from "../../../../storage/indexes/undo_log.ts";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import { type AccountId, type ChainId, Height } from "../../../../types/ids.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import { TRIGGERED_ORDER_ID_FIRST } from "../../../types/markets/history_routes.ts";
import { cursorOf, type HistoryFilter, rangeOf, SCANNED_MAX } from "../../markets/node/history_range.ts";
import { type EndedTrigger, FILL_KINDS, type MarginFill } from "../wire/history_routes.ts";
import { fillsOf, type MarginBlock, triggerEventsOf } from "./block_notes.ts";
import { FUNDING_SCHEMA, FundingStore, firstHourOf } from "./funding_store.ts";
import { type TriggerUpdates, updatePayloadsOf } from "./trigger_log.ts";

export const MARGIN_FILE = "margin.sqlite";
export const MARGIN_REWINDING: Rewinding = {
  deletions: ["blocks", "fills", "triggers", "trigger_updates"].map(deletionByHeight),
  loggedTables: ["known", "open_triggers", "hours", "funding"],
};

const VERSION = 1;
const HEIGHTS_FORGOTTEN_AT_ONCE = 16;
const ROLES = ["maker", "taker", "both"] as const;
const SETTINGS = sqliteSettings(8_192);
const ENTRY =
  "height INTEGER NOT NULL, position INTEGER NOT NULL, time_ms INTEGER NOT NULL, owner BLOB NOT NULL, subaccount INTEGER NOT NULL";
const SCHEMA = `${SETTINGS};
  CREATE TABLE marks (version INTEGER NOT NULL, chain TEXT NOT NULL, first INTEGER NOT NULL, height INTEGER NOT NULL);
  CREATE TABLE known (from_ms INTEGER NOT NULL);
  INSERT INTO known VALUES (0);
  CREATE TABLE blocks (height INTEGER PRIMARY KEY, time_ms INTEGER NOT NULL);
  CREATE TABLE fills (${ENTRY}, market INTEGER NOT NULL, kind INTEGER NOT NULL, lots INTEGER NOT NULL, price INTEGER NOT NULL,
    start INTEGER NOT NULL, profit INTEGER NOT NULL, fee INTEGER NOT NULL, payment INTEGER NOT NULL, id INTEGER, role INTEGER, event INTEGER,
    PRIMARY KEY (height, position)) WITHOUT ROWID;
  CREATE INDEX fills_by_account ON fills (owner, subaccount, height, position);
  CREATE TABLE open_triggers (sequence INTEGER PRIMARY KEY, terms TEXT NOT NULL);
  CREATE TABLE triggers (${ENTRY}, market INTEGER NOT NULL, id INTEGER NOT NULL, why TEXT NOT NULL, order_id INTEGER, terms TEXT,
    PRIMARY KEY (height, position)) WITHOUT ROWID;
  CREATE INDEX triggers_by_account ON triggers (owner, subaccount, height, position);
  ${FUNDING_SCHEMA}`;
/** Releases up to 0.5.0 have no such table. */
const UPDATES_SCHEMA = "CREATE TABLE IF NOT EXISTS trigger_updates (height INTEGER PRIMARY KEY, payloads BLOB NOT NULL)";

type Row = Readonly<Record<string, unknown>>;

export class MarginHistory extends ChainDatabase {
  readonly funding: FundingStore;
  readonly #database: DatabaseSync;
  readonly #statements: ReturnType<typeof prepareStatements>;

  private constructor(database: DatabaseSync) {
    super(database, MARGIN_REWINDING);
    this.#database = database;
    database.exec(UPDATES_SCHEMA);
    this.#statements = prepareStatements(database);
    this.funding = new FundingStore(database);
  }

  /** Replaces a file that is damaged, or of another chain or format. Throws when the file cannot be used now. */
  static open({ file, chainId }: { readonly file: string; readonly chainId: ChainId }): MarginHistory {
    return new MarginHistory(openChainDatabase({ file, chainId, version: VERSION, settings: SETTINGS, schema: SCHEMA }));
  }

  /** The file has everything from this time on. 0: since there are positions. */
  get knownFromMs(): number {
    return Number(this.#statements.findKnown.get()?.from_ms);
  }

  timeAt(height: number): number | undefined {
    return this.#statements.findTime.get(height)?.time_ms as number | undefined;
  }

  /** Appends blocks in ascending order, atomically. */
  write(blocks: readonly MarginBlock[]): void {
    let last: number = this.height;
    this.append(blocks, (block) => {
      const isResumed = !block.isFirst && (last === 0 || block.height !== last + 1);
      if (isResumed) this.#resume(block);
      last = block.height;
      this.#statements.insertBlock.run(block.height, block.timeMs);
      this.#insertFills(block);
      this.#insertTriggers(block);
      this.funding.write(block, { isResumed, firstHour: firstHourOf(this.knownFromMs) });
    });
  }

  fills(account: SubaccountId, filter: HistoryFilter) {
    const { rows, ...page } = this.#page("findFills", account, filter);
    return { ...page, fills: rows.map(fillOf) };
  }

  allFills(filter: Pick<HistoryFilter, "before" | "count">) {
    const { fromHeight, before } = rangeOf(filter, this);
    const fills = this.#statements.findAllFills.all(fromHeight, before.height, before.index, filter.count).map(fillOf);
    const last = fills[filter.count - 1];
    const { knownFromMs } = this;
    const known = { knownFromMs, fromHeight: knownFromMs === 0 ? Height.of(1) : fromHeight, toHeight: this.height };
    return { ...known, fills, next: last === undefined ? null : cursorOf(last) };
  }

  triggers(account: SubaccountId, filter: HistoryFilter) {
    const { rows, ...page } = this.#page("findTriggers", account, filter);
    return { ...page, triggers: rows.map(triggerOf) };
  }

  fillsAt(height: Height): readonly MarginFill[] {
    return this.#statements.findBlockFills.all(height).map(fillOf);
  }

  /** Undefined for a height that is forgotten, or lies before a gap. */
  triggerUpdatesAt(height: Height): TriggerUpdates | undefined {
    if (height < this.first && this.knownFromMs > 0) return undefined;
    const payloads = this.#statements.findUpdates.get(height)?.payloads as Uint8Array | undefined;
    return { timeMs: this.timeAt(height) ?? 0, payloads: payloads ?? new Uint8Array(0) };
  }

  /** Deletes a few heights below `below`. Returns false when none is left. The hours of contracts stay, as candles do. */
  forgetSome(below: Height, heightsMax: number = HEIGHTS_FORGOTTEN_AT_ONCE): boolean {
    const { setKnown, findOldest, forget } = this.#statements;
    const first = Height.of(Math.min(below, this.height));
    if (first > this.first) {
      setKnown.run(this.timeAt(first) as number);
      this.setFirst(first);
    }
    const from = Number(findOldest.get()?.height ?? this.first);
    // HK7: all that lies before a gap stays until it is pruned.
    if (from >= first && from < this.first) return false;
    const to = Math.min(first, from + heightsMax);
    if (from < to)
      inTransaction(this.#database, () => {
        for (const statement of forget) statement.run(to);
      });
    return from < to || this.funding.forgetSome(firstHourOf(this.knownFromMs));
  }

  /** Triggers may have ended in the gap, and their rows would stay for ever. */
  #resume({ timeMs }: MarginBlock): void {
    const { setKnown, forgetOpenTriggers, findNewest } = this.#statements;
    const lastMs = findNewest.get()?.time_ms;
    if (typeof lastMs === "number") this.funding.markPartial(lastMs);
    setKnown.run(timeMs);
    forgetOpenTriggers.run();
  }

  #insertFills(block: MarginBlock): void {
    const { height, timeMs } = block;
    for (const { index, account, booking, kind, id, role, event } of fillsOf(block)) {
      const { market, lots, price, startPosition, profit, fee, payment } = booking;
      const entry = [height, index, timeMs, account.bytes, account.number, market] as const;
      const order = [id, role === null ? null : ROLES.indexOf(role), event];
      this.#statements.insertFill.run(...entry, FILL_KINDS.indexOf(kind), lots, price, startPosition, profit, fee, payment, ...order);
    }
  }

  #insertTriggers(block: MarginBlock): void {
    const { insertOpenTrigger, takeOpenTrigger, insertTrigger, insertUpdates } = this.#statements;
    const payloads = updatePayloadsOf(block.triggerEvents);
    if (payloads.length > 0) insertUpdates.run(block.height, payloads);
    let index = 0;
    for (const event of triggerEventsOf(block)) {
      if ("terms" in event) {
        insertOpenTrigger.run(event.sequence, JSON.stringify(event.terms));
        continue;
      }
      if ("amended" in event) {
        const old = JSON.parse(String(takeOpenTrigger.all(event.sequence)[0]?.terms ?? null)) as EndedTrigger["terms"];
        insertOpenTrigger.run(event.sequence, JSON.stringify({ placedMs: old?.placedMs ?? block.timeMs, ...event.amended }));
        continue;
      }
      const { owner, subaccount, market, id, why, sequence } = event;
      const terms = takeOpenTrigger.all(sequence)[0]?.terms ?? null;
      // X262: a persistent trigger may have traded, however it ends.
      const mayHaveFired = why === "fired" || (JSON.parse(String(terms)) as EndedTrigger["terms"])?.persists === true;
      const orderId = mayHaveFired ? TRIGGERED_ORDER_ID_FIRST + sequence : null;
      insertTrigger.run(block.height, index++, block.timeMs, fromHex(owner), subaccount, market, id, why, orderId, terms);
    }
  }

  #page(find: "findFills" | "findTriggers", { owner, number }: SubaccountId, filter: HistoryFilter) {
    const { fromHeight, before } = rangeOf(filter, this);
    const scannedMax = filter.market === undefined ? filter.count : SCANNED_MAX;
    const found: readonly Row[] = this.#statements[find].all(
      fromHex(owner),
      number,
      fromHeight,
      before.height,
      before.index,
      scannedMax + 1,
    );
    const scanned = found.slice(0, scannedMax);
    const rows = scanned.filter(({ market }) => market === (filter.market ?? market)).slice(0, filter.count);
    const last = (rows.length === filter.count ? rows : scanned).at(-1);
    const next = last === undefined || last === found.at(-1) ? null : cursorOf(positionOf(last));
    return { rows, next, toHeight: this.height, knownFromMs: this.knownFromMs };
  }
}

const positionOf = (row: Row) => ({ height: Height.of(Number(row.height)), index: Number(row.position), timeMs: Number(row.time_ms) });

const fillOf = (row: Row): MarginFill => ({
  ...positionOf(row),
  owner: toHex<AccountId>(row.owner as Uint8Array),
  subaccount: Number(row.subaccount),
  market: Number(row.market),
  kind: FILL_KINDS[Number(row.kind)] as MarginFill["kind"],
  side: Number(row.lots) > 0 ? "buy" : "sell",
  price: Number(row.price),
  size: Math.abs(Number(row.lots)),
  startPosition: Number(row.start),
  profit: Number(row.profit),
  fee: Number(row.fee),
  payment: Number(row.payment),
  id: row.id as number | null,
  role: row.role === null ? null : (ROLES[Number(row.role)] ?? null),
  event: row.event as number | null,
});

const triggerOf = (row: Row): EndedTrigger => ({
  ...positionOf(row),
  id: Number(row.id),
  market: Number(row.market),
  why: row.why as EndedTrigger["why"],
  orderId: row.order_id as number | null,
  terms: row.terms === null ? null : (JSON.parse(String(row.terms)) as EndedTrigger["terms"]),
});

function prepareStatements(database: DatabaseSync) {
  const prepare = (sql: string) => database.prepare(sql);
  const pageOf = (table: string) =>
    prepare(`SELECT * FROM ${table} INDEXED BY ${table}_by_account
      WHERE owner = ? AND subaccount = ? AND height >= ? AND (height, position) < (?, ?) ORDER BY height DESC, position DESC LIMIT ?`);
  return {
    findKnown: prepare("SELECT from_ms FROM known"),
    setKnown: prepare("UPDATE known SET from_ms = ?"),
    insertBlock: prepare("INSERT INTO blocks VALUES (?, ?)"),
    findTime: prepare("SELECT time_ms FROM blocks WHERE height = ?"),
    findOldest: prepare("SELECT min(height) AS height FROM blocks"),
    findNewest: prepare("SELECT time_ms FROM blocks ORDER BY height DESC LIMIT 1"),
    insertFill: prepare("INSERT INTO fills VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)"),
    findFills: pageOf("fills"),
    findAllFills: prepare(
      "SELECT * FROM fills WHERE height >= ? AND (height, position) < (?, ?) ORDER BY height DESC, position DESC LIMIT ?",
    ),
    findBlockFills: prepare("SELECT * FROM fills WHERE height = ? ORDER BY position"),
    insertOpenTrigger: prepare("INSERT OR REPLACE INTO open_triggers VALUES (?, ?)"),
    takeOpenTrigger: prepare("DELETE FROM open_triggers WHERE sequence = ? RETURNING terms"),
    forgetOpenTriggers: prepare("DELETE FROM open_triggers"),
    insertTrigger: prepare("INSERT INTO triggers VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)"),
    findTriggers: pageOf("triggers"),
    insertUpdates: prepare("INSERT INTO trigger_updates VALUES (?, ?)"),
    findUpdates: prepare("SELECT payloads FROM trigger_updates WHERE height = ?"),
    forget: ["fills", "triggers", "trigger_updates", "blocks"].map((table) => prepare(`DELETE FROM ${table} WHERE height < ?`)),
  };
}
