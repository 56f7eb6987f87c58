/** DM9 for a database: the search, the workloads and the properties see its SQL tables, and not its pages. */

import { connect } from "../../../sqlite/connection.ts";
import { findEngine } from "../../../sqlite/find_engine.ts";
import { primaryKeyOf } from "../../../sqlite/inspection.ts";
import { toHex } from "../../../types/bytes.ts";
import { type PageFile, type PageSource, readOnlyFile, type Sql, type SqlRow } from "../../../types/modules/database.ts";
import type { Fields, Values } from "../../../types/modules/declaration.ts";
import { type Field, t } from "../../../types/schema/index.ts";

export interface SqlTableRow {
  readonly id: string;
  /** The primary key, or else the row id. Names are in camelCase, as those of fields are. */
  readonly key: Values;
  readonly value: Values;
}

type PageOf = PageSource["pageOf"];

/** In front of the name of an SQL table, which a declared table may have too. */
export const SQL_PREFIX = "sql ";

/** A connection, and the file that it reads at the moment. */
interface Reader {
  readonly db: Sql;
  file: PageFile;
}

interface Schema {
  readonly reader: Reader;
  readonly tables: readonly { readonly name: string; readonly select: string; readonly keys: readonly string[] }[];
}

const SCHEMAS_MAX = 16;
const KNOWN_ROWS_MAX = 65_536;

/** Reads only `sqlite_schema`, whose place is the same in every database. */
let catalog: Reader | undefined;
const schemas = new Map<string, Schema>();
/** A row that has not changed stays the same object. */
const knownRows = new Map<string, SqlTableRow>();

/** A read-only connection without a bound on its work. `pageOf` must keep giving the same pages. */
export function sqlViewOf(pageOf: PageOf, timeMs: number): Sql {
  let schema: Schema | undefined;
  const db = (): Sql => {
    schema ??= schemaOf(pageOf);
    return aimed(schema.reader, pageOf, timeMs);
  };
  return {
    all: (sql, ...values) => db().all(sql, ...values),
    get: (sql, ...values) => db().get(sql, ...values),
    run: (sql, ...values) => db().run(sql, ...values),
  };
}

/** The first rows of each table, in the order of their keys. */
export function sqlRowsOf(pageOf: PageOf, rowsMax: number): Record<string, readonly SqlTableRow[]> {
  const { reader, tables } = schemaOf(pageOf);
  const db = aimed(reader, pageOf, 0);
  const limit = Number.isFinite(rowsMax) ? rowsMax : -1;
  return Object.fromEntries(
    tables.map(({ name, select, keys }) => [SQL_PREFIX + name, db.all(select, limit).map((row) => rowOf(row, keys))]),
  );
}

/** The fields that could have held these values. A value that fits none is left out. */
export function fieldsLike(values: Values): Fields {
  const candidates: readonly Field<unknown>[] = [t.account, t.u64, t.u128, ANY_TEXT, ANY_BYTES];
  return Object.fromEntries(
    Object.entries(values).flatMap(([name, value]) => {
      const field = candidates.find((each) => each.check(value) === undefined);
      return field === undefined ? [] : [[name, field]];
    }),
  );
}

/** SQL has one type for all integers and for booleans. */
export function fittedTo({ kind: { type } }: Field<unknown>, value: unknown): unknown {
  if (!Number.isSafeInteger(value)) return value;
  return type === "u128" ? BigInt(value as number) : type === "bool" ? value !== 0 : value;
}

const ANY_TEXT = t.text(65_535);
const ANY_BYTES = t.bytes(65_535);

const fileOf = (pageOf: PageOf, timeMs: number): PageFile => readOnlyFile({ timeMs, workMax: Number.MAX_SAFE_INTEGER, pageOf });

function aimed(reader: Reader, pageOf: PageOf, timeMs: number): Sql {
  reader.file = fileOf(pageOf, timeMs);
  return reader.db;
}

function createReader(pageOf: PageOf): Reader {
  findEngine();
  const current = new Proxy({} as PageFile, { get: (_, name) => Reflect.get(reader.file, name) });
  const reader: Reader = { db: connect(current), file: fileOf(pageOf, 0) };
  return reader;
}

/** A search reads thousands of states with one schema, so they share their prepared statements. */
function schemaOf(pageOf: PageOf): Schema {
  catalog ??= createReader(pageOf);
  const objects = aimed(catalog, pageOf, 0).all<Record<"type" | "name", string>>("SELECT type, name, rootpage, sql FROM sqlite_schema");
  const id = JSON.stringify(objects);
  const known = schemas.get(id);
  if (known !== undefined) return known;
  const names = objects.filter(({ type, name }) => type === "table" && !name.startsWith("sqlite_")).map(({ name }) => name);
  const tables = names.map((name) => {
    const keys = primaryKeyOf(fileOf(pageOf, 0), name);
    const select = `SELECT ${keys.length === 0 ? "rowid AS rowid, " : ""}* FROM "${name.replaceAll('"', '""')}" NOT INDEXED LIMIT ?`;
    return { name, select, keys: keys.length === 0 ? ["rowid"] : keys };
  });
  if (schemas.size === SCHEMAS_MAX) schemas.clear();
  const schema = { reader: createReader(pageOf), tables };
  schemas.set(id, schema);
  return schema;
}

function rowOf(row: SqlRow, keys: readonly string[]): SqlTableRow {
  const textOf = (values: unknown): string =>
    JSON.stringify(values, (_, each) => (each instanceof Uint8Array ? [toHex(each)] : typeof each === "bigint" ? { n: `${each}` } : each));
  const content = textOf([keys, row]);
  const known = knownRows.get(content);
  if (known !== undefined) return known;
  const part = (isKey: boolean): Values => {
    const own = Object.entries(row).filter(([name]) => keys.includes(name) === isKey);
    return Object.freeze(
      Object.fromEntries(own.map(([name, value]) => [name.replace(/_([a-z])/g, (_, first) => first.toUpperCase()), value])),
    );
  };
  const made = { id: textOf(keys.map((name) => row[name])), key: part(true), value: part(false) };
  if (knownRows.size === KNOWN_ROWS_MAX) knownRows.clear();
  knownRows.set(content, made);
  return made;
}
