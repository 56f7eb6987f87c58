/** Reads a few rows of one table from the pages of a SQLite file, in the order of the primary key. It is a function of the request
 *  and of the pages that it reads, so whoever has proofs of those pages has a proof of the rows, and that none is left out. */

import { toHex, tryFromHex } from "../bytes.ts";
import type { SqlValue } from "../modules/database.ts";
import { decodeUtf8, encodeUtf8 } from "../schema/utf8.ts";
import { type Cell, cellsOf, type PageAt } from "./b_tree.ts";
import { compareKeys, type Order, readRecord, type Stored } from "./record.ts";
import { type Column, shapeOf, type TableShape } from "./table_sql.ts";

export interface RowsRequest {
  /** Left out: the first table. */
  readonly table?: string | undefined;
  /** Only the rows whose key begins with these values, as a user types them. */
  readonly key: readonly string[];
  /** `next` of the page before. */
  readonly after?: string | undefined;
}

/** A row that is older than a column has that column's default, which is given as SQL. */
export type SqlCell = SqlValue | { readonly defaultSql: string };

export interface SqlRows {
  /** In the order of their creation. */
  readonly tables: readonly string[];
  /** Undefined if there is no such table. The lists are then empty. */
  readonly table: string | undefined;
  /** Without virtual columns. A table without a primary key begins with "rowid". */
  readonly columns: readonly string[];
  readonly keyColumns: readonly string[];
  readonly rows: readonly (readonly SqlCell[])[];
  readonly next: string | undefined;
}

export const SQL_ROWS_MAX = 10;
/** No further row is read once so many pages are. */
const PAGES_ENOUGH = 64;
/** Enough for the largest row and a large schema. */
const SQL_PAGES_MAX = 2_048;
/** A page counts each time that it is read, so that a file with a cycle ends too. */
const READS_MAX = 8 * SQL_PAGES_MAX;
const SCHEMA_ROOT = 1;
const ASCENDING: Order = { collation: "BINARY", isDescending: false };

/** `pageOf` counts from 0. Throws a RangeError for a request or a file that it cannot read, and whatever `pageOf` throws. */
export function readRows(pageOf: (page: number) => Uint8Array, request: RowsRequest): SqlRows {
  const touched = new Set<number>();
  let reads = 0;
  const pageAt: PageAt = (page) => {
    if (touched.add(page).size > SQL_PAGES_MAX || ++reads > READS_MAX) throw new RangeError("the rows are on too many pages");
    return pageOf(page - 1);
  };
  const schema = [...cellsOf(pageAt, SCHEMA_ROOT, () => false)].map(({ payload }) => {
    const [type, name, owner, root, sql] = readRecord(payload()).map((value) => String(shownOf(value)));
    return { type, name: name ?? "", owner, root: Number(root), sql: sql ?? "" };
  });
  const listed = schema.filter(({ type, name }) => type === "table" && !name.startsWith("sqlite_"));
  const tables = listed.map(({ name }) => name);
  const table = listed.find(({ name }) => name === (request.table ?? tables[0]));
  if (table === undefined) return { tables, table, columns: [], keyColumns: [], rows: [], next: undefined };
  const shape = shapeOf(table.sql);
  const index = shape.type === "indexed" ? schema.find(({ name }) => name === `sqlite_autoindex_${table.name}_${shape.index}`) : undefined;
  const pagesBefore = touched.size;
  const rows: (readonly SqlCell[])[] = [];
  let [last, next]: readonly (Cell | undefined)[] = [];
  for (const cell of matchingCells(pageAt, { shape, root: (index ?? table).root }, request)) {
    next = cell;
    if (rows.length === SQL_ROWS_MAX || (last !== undefined && touched.size - pagesBefore >= PAGES_ENOUGH)) break;
    rows.push(rowOf(shape, index === undefined ? cell : rowCellOf(pageAt, table.root, cell)));
    last = cell;
  }
  const columns = [...(shape.type === "rowid" && shape.alias === undefined ? ["rowid"] : []), ...shape.columns.map(({ name }) => name)];
  const keyColumns = keyColumnsOf(shape).map(({ name }) => name);
  return { tables, table: table.name, columns, keyColumns, rows, next: next === last ? undefined : last && cursorOf(keyOf(shape, last)) };
}

function keyColumnsOf(shape: TableShape): readonly Pick<Column, "name" | "type">[] {
  if (shape.type === "rowid") return [shape.columns[shape.alias ?? -1] ?? { name: "rowid", type: "INTEGER" }];
  return shape.key.flatMap(({ column }) => shape.columns[column] ?? []);
}

/** The key of an index ends with the row id, which tells apart keys that have a NULL. */
const ordersOf = (shape: TableShape): readonly Order[] => [
  ...(shape.type === "rowid" ? [] : shape.key),
  ...(shape.type === "clustered" ? [] : [ASCENDING]),
];

const keyOf = (shape: TableShape, cell: Cell): readonly Stored[] =>
  shape.type === "rowid" ? [cell.rowid] : readRecord(cell.payload()).slice(0, ordersOf(shape).length);

function* matchingCells(pageAt: PageAt, { shape, root }: { readonly shape: TableShape; readonly root: number }, request: RowsRequest) {
  const columns = keyColumnsOf(shape);
  if (request.key.length > columns.length)
    throw new RangeError(`the key has only the columns ${columns.map(({ name }) => name).join(", ")}`);
  const prefix = request.key.map((text, at) => typedValueOf(text, columns[at]?.type ?? ""));
  const after = request.after?.split("_").map(fromCursorPart);
  const orders = ordersOf(shape);
  const toPrefix = (cell: Cell): number =>
    prefix.length === 0 ? 0 : compareKeys(keyOf(shape, cell), prefix, orders.slice(0, prefix.length));
  const isBefore = (cell: Cell): boolean =>
    toPrefix(cell) < 0 || (after !== undefined && compareKeys(keyOf(shape, cell), after, orders) <= 0);
  for (const cell of cellsOf(pageAt, root, isBefore)) {
    if (toPrefix(cell) > 0) return;
    yield cell;
  }
}

/** The row to which an entry of an index points. */
function rowCellOf(pageAt: PageAt, root: number, entry: Cell): Cell {
  const rowid = readRecord(entry.payload()).at(-1);
  const [cell] = typeof rowid === "bigint" ? cellsOf(pageAt, root, (each) => each.rowid < rowid) : [];
  if (cell === undefined || cell.rowid !== rowid) throw new RangeError("an index names a row that does not exist");
  return cell;
}

function rowOf(shape: TableShape, { rowid, payload }: Cell): readonly SqlCell[] {
  const values = readRecord(payload());
  const first = shape.type === "clustered" ? shape.key.map(({ column }) => column) : [];
  const stored = [...first, ...[...shape.columns.keys()].filter((column) => !first.includes(column))];
  const cells = shape.columns.map(({ defaultSql }, column): SqlCell => {
    const value = shape.type === "rowid" && column === shape.alias ? rowid : values[stored.indexOf(column)];
    return value === undefined && defaultSql !== undefined ? { defaultSql } : shownOf(value ?? null);
  });
  return shape.type === "rowid" && shape.alias === undefined ? [shownOf(rowid), ...cells] : cells;
}

/** As a handler gets it, except that text which is not UTF-8 stays bytes. */
function shownOf(value: Stored): SqlValue {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  return typeof value === "object" && value !== null && "utf8" in value ? (decodeUtf8(value.utf8) ?? value.utf8) : value;
}

/** Follows the column's affinity. Outside a column of text, 0x and hex digits are a blob. */
function typedValueOf(text: string, type: string): Stored {
  const utf8 = encodeUtf8(text.toWellFormed());
  const isInteger = type.includes("INT");
  if (!isInteger && /CHAR|CLOB|TEXT/.test(type)) return { utf8 };
  const blob = text.startsWith("0x") ? tryFromHex(text.slice(2).toLowerCase()) : undefined;
  if (blob !== undefined || (!isInteger && type.includes("BLOB"))) return blob ?? utf8;
  if (/^\s*-?\d{1,19}\s*$/.test(text)) return BigInt(text);
  return /^\s*-?\d+(\.\d+)?(e[+-]?\d+)?\s*$/i.test(text) ? Number(text) : { utf8 };
}

/** Each value is a letter for its type, and its text. */
const cursorOf = (key: readonly Stored[]): string =>
  key
    .map((value) => {
      if (typeof value !== "object") return `${typeof value === "bigint" ? "i" : "r"}${value}`;
      return value === null ? "n" : value instanceof Uint8Array ? `b${toHex(value)}` : `t${toHex(value.utf8)}`;
    })
    .join("_");

function fromCursorPart(part: string): Stored {
  const text = part.slice(1);
  if (part === "n") return null;
  if (/^i-?\d{1,19}$/.test(part)) return BigInt(text);
  if (part.startsWith("r") && !Number.isNaN(Number(text))) return Number(text);
  const bytes = /^[bt]/.test(part) ? tryFromHex(text) : undefined;
  if (bytes === undefined) throw new RangeError("after must be what `next` of an earlier page was");
  return part.startsWith("b") ? bytes : { utf8: bytes };
}
