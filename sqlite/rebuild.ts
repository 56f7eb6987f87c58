/** QL10: what a table has when a script drops it, and the check that its replacement has all of that when the script ends. */

import type { SqlRow, SqlValue } from "../types/modules/database.ts";
import type { Engine } from "./engine.ts";
import { lossOf, SqlError } from "./error.ts";
import { TICKS_PER_WORK } from "./machine.ts";
import { columnsOf, folded, namesOf, quoted } from "./schema.ts";

export interface Drop {
  readonly table: string;
  /** Its name before the script. */
  readonly origin: string;
  /** Whether `discards` names it. */
  readonly isDiscarded: boolean;
}

interface RecordedTable extends Pick<Drop, "origin"> {
  /** Its indexes and triggers. */
  readonly objects: readonly SqlRow[];
  /** The counter of AUTOINCREMENT. */
  readonly sequence: SqlValue | undefined;
  /** Undefined if `discards` names the table. */
  readonly content: Content | undefined;
}

interface Content {
  /** Its columns and constraints, as a message names them. */
  readonly parts: readonly string[];
  readonly columns: readonly string[];
  /** One for each row, over `columns`, in ascending order. */
  readonly hashes: Float64Array;
}

/** QL5: what the host does to hash a value, and to keep and sort the hash of a row. */
const HASHED_BYTE_TICKS = 16;
const ROW_TICKS = TICKS_PER_WORK;

const OBJECTS = "SELECT type, name FROM sqlite_schema WHERE tbl_name = ? COLLATE NOCASE AND type <> 'table' AND sql NOT NULL";
/** A primary key counts as a unique key. One that is the row id has no index. */
const PARTS = `WITH
  columns AS (SELECT lower(name) AS name, "notnull", pk FROM pragma_table_xinfo(?1)),
  uniques AS (SELECT list.name AS id, origin, lower(coalesce(info.name, 'an expression') || iif(coll LIKE 'binary', '', ' collate ' || coll)) AS term
    FROM pragma_index_list(?1) AS list, pragma_index_xinfo(list.name) AS info WHERE "unique" AND key AND NOT partial),
  foreigns AS (SELECT 'the foreign key (' || group_concat(lower("from"), ', ' ORDER BY lower("from")) || ')' AS name, on_delete, on_update
    FROM pragma_foreign_key_list(?1) GROUP BY id)
  SELECT 'the column ' || name AS name FROM columns
  UNION ALL SELECT 'the unique key (' || name || ')' FROM columns WHERE pk AND 'pk' NOT IN (SELECT origin FROM uniques)
  UNION ALL SELECT 'the unique key (' || group_concat(term, ', ' ORDER BY term) || ')' FROM uniques GROUP BY id
  UNION ALL SELECT name FROM foreigns
  UNION ALL SELECT 'ON DELETE ' || on_delete || ' of ' || name FROM foreigns WHERE on_delete <> 'NO ACTION'
  UNION ALL SELECT 'ON UPDATE ' || on_update || ' of ' || name FROM foreigns WHERE on_update <> 'NO ACTION'
  UNION ALL SELECT 'NOT NULL of the column ' || name FROM columns WHERE "notnull"`;

/** Call it before the table is dropped. */
export function recordTable(engine: Engine, { table, origin, isDiscarded }: Drop): RecordedTable {
  const columns = columnsOf(engine, table);
  return {
    origin,
    objects: engine.query(OBJECTS, table),
    sequence: hasSequence(engine, table) ? engine.query("SELECT seq FROM sqlite_sequence WHERE name = ?", table)[0]?.seq : undefined,
    content: isDiscarded ? undefined : { parts: partsOf(engine, table), columns, hashes: rowHashesOf(engine, table, columns) },
  };
}

/** Throws a SqlError if `table` lacks something of the dropped one. Otherwise `table` gets its counter. */
export function completeRebuild(engine: Engine, table: string, { origin, objects, sequence, content }: RecordedTable): void {
  const present = namesOf(engine, OBJECTS, table).map(folded);
  const lost = objects.find(({ name }) => !present.includes(folded(name as string)));
  if (lost !== undefined)
    throw new SqlError(
      "refused",
      `it rebuilds ${table} without the ${lost.type} ${lost.name}; create that again, or first drop it by name`,
    );
  if (content !== undefined) requireContent(engine, { table, origin }, content);
  if (sequence === undefined || !hasSequence(engine, table)) return;
  const own = engine.query("DELETE FROM sqlite_sequence WHERE name = ? RETURNING seq", table)[0]?.seq ?? 0;
  engine.query("INSERT INTO sqlite_sequence VALUES (?, max(?, ?))", table, own, sequence);
}

function requireContent(engine: Engine, { table, origin }: Readonly<Record<"table" | "origin", string>>, content: Content): void {
  const parts = new Set(partsOf(engine, table));
  const lost = content.parts.find((part) => !parts.has(part));
  if (lost !== undefined) throw lossOf(origin, `rebuilds ${origin} without ${lost}`);
  const kept = countShared(content.hashes, rowHashesOf(engine, table, content.columns));
  if (kept < content.hashes.length)
    throw lossOf(
      origin,
      `keeps ${kept} of the ${content.hashes.length} rows of ${origin} as they were (copy every row and column, and UPDATE values before that)`,
    );
}

function partsOf(engine: Engine, table: string): string[] {
  return [...namesOf(engine, PARTS, table), ...(hasSequence(engine, table) ? ["AUTOINCREMENT"] : [])];
}

function hasSequence(engine: Engine, table: string): boolean {
  const sql = "SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_sequence' OR (name = ? AND sql LIKE '%AUTOINCREMENT%')";
  return engine.query(sql, table).length === 2;
}

/** A copy of the rows would not fit the engine's memory beside a large table and its replacement. */
function rowHashesOf(engine: Engine, table: string, columns: readonly string[]): Float64Array {
  const hashes: number[] = [];
  engine.scan(`SELECT ${columns.map(quoted).join()} FROM ${quoted(table)}`, (values) => {
    // A number equals its text, so that a column may get another type.
    const fields = values.map((value) => (typeof value === "number" || typeof value === "bigint" ? digitsOf(value) : value));
    engine.machine.spend(fields.reduce((ticks, field) => ticks + HASHED_BYTE_TICKS * (field?.length ?? 0), ROW_TICKS));
    hashes.push(hashOf(fields));
  });
  return new Float64Array(hashes).sort();
}

/** `String` would round the digits of a large REAL, which could then equal the integer that it only approximates. */
const digitsOf = (value: number | bigint): string => String(Number.isInteger(value) ? BigInt(value) : value);

/** 53 bits. It need not be cryptographic, since it looks for the mistakes of a script that the validators have signed. */
function hashOf(fields: readonly (string | Uint8Array | null)[]): number {
  let low = 1;
  let high = 2;
  const add = (unit: number): void => {
    low = Math.imul(low ^ unit, 0x9e3779b1);
    low ^= low >>> 15;
    high = Math.imul(high + low, 0x85ebca6b);
    high ^= high >>> 13;
  };
  for (const field of fields) {
    add(field === null ? -1 : field.length);
    if (typeof field === "string") for (let at = 0; at < field.length; at++) add(field.charCodeAt(at));
    else if (field !== null) for (let at = 0; at < field.length; at++) add(field[at] as number);
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}

/** Both are sorted. A hash that occurs twice in `before` must occur twice in `after` to count twice. */
function countShared(before: Float64Array, after: Float64Array): number {
  let shared = 0;
  let at = 0;
  for (const hash of before) {
    while (at < after.length && (after[at] as number) < hash) at++;
    if (after[at] !== hash) continue;
    shared++;
    at++;
  }
  return shared;
}
