/** A copy of an application's tables after one block, which later blocks do not change. It looks the same whether its rows come from
 *  the kernel's model, a real ledger or a node's RPC. */

import type { ApplicationState } from "../../../ledger/modules/chaos_definition.ts";
import type { TableReader } from "../../../ledger/modules/context.ts";
import { NO_DATABASE } from "../../../ledger/modules/database.ts";
import { PAGE_ENTRIES_MAX } from "../../../ledger/modules/limits.ts";
import { PAGES_TABLE, type PageSource, pageOfRow } from "../../../types/modules/database.ts";
import type { Fields, ModuleApi, Named, TableApi, Values } from "../../../types/modules/declaration.ts";
import { compareKeys, type Entry, type ModelTable } from "../model_table.ts";
import { sqlRowsOf, sqlViewOf } from "./sql_state.ts";

export interface Row {
  /** Equal for equal keys of a table. */
  readonly id: string;
  readonly key: Values;
  readonly value: Values;
}

/** By table, in the table's order. A database has its SQL tables here, in place of its pages. */
export type Rows = Named<readonly Row[]>;

export interface CopiedState extends ApplicationState {
  readonly rows: Rows;
}

/** A workload sees the first so many rows of each table. */
export const WORKLOAD_ROWS_MAX = 4_096;

/** A change replaces an entry of the model, so a row that has not changed stays the same object. */
const decoded = new WeakMap<Entry, Row>();

/** The pages that the SQL rows among some rows were read from. */
const pagesOfRows = new WeakMap<Rows, PageSource["pageOf"]>();

/** The declared tables, without that of a database's pages. */
export const ownTablesOf = ({ tables, database }: ModuleApi): readonly TableApi[] =>
  Object.values(tables).filter(({ name }) => database === undefined || name !== PAGES_TABLE);

/** Adds the rows of the database that has these pages. */
export function withSqlRows(own: Rows, pageOf: PageSource["pageOf"], rowsMax: number): Rows {
  const rows = { ...own, ...sqlRowsOf(pageOf, rowsMax) };
  pagesOfRows.set(rows, pageOf);
  return rows;
}

export const idOf = (fields: Fields, values: Values): string => JSON.stringify(Object.keys(fields).map((name) => String(values[name])));

export const rowOf = (table: TableApi, { key, value }: Omit<Row, "id">): Row => ({
  id: idOf(table.key.fields, key),
  key: Object.freeze(key),
  value: Object.freeze(value),
});

/** A table that `rows` lacks is empty. */
export function copyOf(api: ModuleApi, { height, timeMs, rows }: Omit<CopiedState, "tables" | "db">): CopiedState {
  const pageOf = pagesOfRows.get(rows);
  const db = pageOf === undefined ? NO_DATABASE : sqlViewOf(pageOf, timeMs);
  const tables = ownTablesOf(api).map((table) => [table.name, readerOf(table, rows[table.name] ?? [])]);
  return { height, timeMs, rows, db, tables: Object.fromEntries(tables) };
}

export function rowsOfLedger({ api, tables }: { readonly api: ModuleApi; readonly tables: Named<TableReader> }, rowsMax: number): Rows {
  const read = (table: TableApi): Row[] => {
    const rows: Row[] = [];
    let cursor: string | undefined;
    do {
      const page = (tables[table.name] as TableReader).list({ limit: Math.min(PAGE_ENTRIES_MAX, rowsMax - rows.length), cursor });
      for (const entry of page.entries) rows.push(rowOf(table, entry));
      cursor = page.cursor;
    } while (cursor !== undefined && rows.length < rowsMax);
    return rows;
  };
  const own = Object.fromEntries(ownTablesOf(api).map((table) => [table.name, read(table)]));
  if (api.database === undefined) return own;
  const pages = tables[PAGES_TABLE] as TableReader;
  const pageOf = (page: number): Uint8Array => pageOfRow(pages.get({ page }) as Values);
  // Only a copy of all rows is kept beyond the next block.
  const copies = Number.isFinite(rowsMax) ? [] : Array.from({ length: pages.count }, (_, page) => pageOf(page));
  return withSqlRows(own, (page) => copies[page] ?? pageOf(page), rowsMax);
}

export function rowsOfModel(module: { readonly api: ModuleApi; readonly tables: readonly ModelTable[] }, rowsMax: number): Rows {
  const read = ({ api, order, entries }: ModelTable): Row[] => {
    const present = api.ordered ? order.slice(0, rowsMax).map((position) => entries[position] as Entry) : entries.filter((each) => !!each);
    return present.slice(0, rowsMax).map((entry) => {
      const row =
        decoded.get(entry) ??
        rowOf(api, { key: api.key.decode(entry.key, 0) as Values, value: api.value.decode(entry.value, 0) as Values });
      decoded.set(entry, row);
      return row;
    });
  };
  const own = Object.fromEntries(ownTablesOf(module.api).map(({ name, number }) => [name, read(module.tables[number] as ModelTable)]));
  if (module.api.database === undefined) return own;
  const pages = (module.tables.at(-1) as ModelTable).entries.slice();
  return withSqlRows(own, (page) => (pages[page] as Entry).value, rowsMax);
}

function readerOf(table: TableApi, rows: readonly Row[]): TableReader {
  let byId: Map<string, Values> | undefined;
  const checked = (key: Values): Values => {
    const error = table.key.check(key);
    if (error !== undefined) throw new TypeError(`the key of table ${table.name}: ${error}`);
    return key;
  };
  const get = (key: Values): Values | undefined => {
    byId ??= new Map(rows.map(({ id, value }) => [id, value]));
    return byId.get(idOf(table.key.fields, checked(key)));
  };
  return {
    count: rows.length,
    get,
    has: (key) => get(key) !== undefined,
    list({ limit, from, cursor }) {
      if (!Number.isInteger(limit) || limit < 1 || limit > PAGE_ENTRIES_MAX)
        throw new TypeError(`limit must be from 1 to ${PAGE_ENTRIES_MAX}`);
      if (from !== undefined && !table.ordered) throw new TypeError(`table ${table.name} is not ordered, so list takes no "from"`);
      const below = from === undefined ? 0 : rows.findLastIndex(({ key }) => compareKeys(table, key, checked(from)) < 0) + 1;
      const start = cursor === undefined ? below : Number(cursor);
      const entries = rows.slice(start, start + limit).map(({ key, value }) => ({ key, value }));
      return { entries, cursor: start + limit < rows.length ? String(start + limit) : undefined };
    },
  };
}
