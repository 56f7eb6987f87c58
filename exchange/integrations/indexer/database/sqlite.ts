/** The index in an SQLite file. SQLite has no exact decimals, so they are text. The two functions that add them have the names that the
 *  `sqlite3` shell has built in, so the views work there too. */

import { existsSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { CommandFailure, messageOf, usageFailure } from "../../../../command/failure.ts";
import { sqliteSettings } from "../../../../storage/indexes/sqlite.ts";
import { addDecimals } from "../decimals.ts";
import { type Cell, conflictClauseOf, type Database, type Dialect, PAGE_ROWS, type Row, Unavailable } from "./database.ts";
import { TABLES } from "./tables.ts";

const SQLITE: Dialect = {
  types: { integer: "INTEGER", text: "TEXT", decimal: "TEXT", time: "TEXT", bytes: "BLOB" },
  begin: { read: "BEGIN", write: "BEGIN IMMEDIATE" },
  findTable: "SELECT 1 FROM sqlite_schema WHERE name = $1",
  tableOptions: ({ columns }) => (Object.values(columns).some(({ type }) => type === "bytes") ? "" : "WITHOUT ROWID"),
  replaceView: (name, select) => [`DROP VIEW IF EXISTS ${name}`, `CREATE VIEW ${name} AS ${select}`],
  sum: (column) => `decimal_sum(${column})`,
  add: (left, right) => `decimal_add(${left}, ${right})`,
  day: (column) => `substr(${column}, 1, 10)`,
};

/** A power cut may lose the last commits, but each together with its cursor. */
const WRITER_SETTINGS = `${sqliteSettings(32_768)}; PRAGMA wal_autocheckpoint = 16384`;

export function openSqlite(file: string, access: "read" | "write"): Database {
  if (access === "read" && !existsSync(file))
    throw usageFailure(`there is no index in ${file}. Write it with \`sealstone index\`, or name it with --sqlite or --postgres`);
  const guarded = guardOf(file);
  const database = guarded(() => connect(file, access));
  function runForEach(sql: string, columns: readonly string[], rows: readonly Row[]): void {
    const statement = database.prepare(sql);
    for (const row of rows) statement.run(...columns.map((column) => row[column] ?? null));
  }
  return {
    dialect: SQLITE,
    query: async (sql, values = []) => guarded(() => database.prepare(sql).all(named(values)) as Row[]),
    async *pages(sql, values = []) {
      const rows = guarded(() => database.prepare(sql).iterate(named(values)));
      let page: Row[] = [];
      for (let next = guarded(() => rows.next()); next.done !== true; next = guarded(() => rows.next())) {
        if (page.push(next.value as Row) < PAGE_ROWS) continue;
        yield page;
        page = [];
      }
      if (page.length > 0) yield page;
    },
    async insert(table, rows) {
      const columns = Object.keys(TABLES[table].columns);
      const sql = `INSERT INTO ${table} (${columns.join()}) VALUES (${columns.map(() => "?").join()}) ${conflictClauseOf(table, SQLITE)}`;
      guarded(() => runForEach(sql, columns, rows));
    },
    async remove(table, keys) {
      const { key } = TABLES[table];
      guarded(() => runForEach(`DELETE FROM ${table} WHERE ${key.map((column) => `${column} = ?`).join(" AND ")}`, key, keys));
    },
    async transaction(kind, work) {
      guarded(() => database.exec(SQLITE.begin[kind]));
      try {
        const result = await work();
        guarded(() => database.exec("COMMIT"));
        return result;
      } finally {
        if (database.isTransaction) database.exec("ROLLBACK");
      }
    },
    close: async () => database.close(),
  };
}

function connect(file: string, access: "read" | "write"): DatabaseSync {
  const database = new DatabaseSync(file, { readOnly: access === "read" });
  database.exec("PRAGMA busy_timeout = 5000");
  if (access === "write") database.exec(WRITER_SETTINGS);
  database.function("decimal_add", (left, right) => addDecimals(String(left), String(right)));
  database.aggregate("decimal_sum", { start: "0", step: (sum: string, value) => addDecimals(sum, String(value ?? 0)) });
  return database;
}

const named = (values: readonly Cell[]) => Object.fromEntries(values.map((value, at) => [`$${at + 1}`, value]));

const guardOf =
  (file: string) =>
  <Result>(work: () => Result): Result => {
    try {
      return work();
    } catch (error) {
      const message = `${file}: ${messageOf(error)}`;
      throw /is (locked|full)$/.test(message) ? new Unavailable(message) : new CommandFailure("environment", message);
    }
  };
