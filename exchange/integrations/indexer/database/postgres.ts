/** The index in PostgreSQL, through the optional peer `pg`. A failed transaction closes its connection, and the next one opens another. */

import { createRequire } from "node:module";
import { CommandFailure, messageOf, systemCodeOf, usageFailure } from "../../../../command/failure.ts";
import { findPeer } from "../../../../command/peers.ts";
import { isPostgresUrl, withoutPasswords } from "../../../../command/postgres_url.ts";
import { trimZeros } from "../../../../types/assets/units.ts";
import { type Cell, conflictClauseOf, type Database, type Dialect, PAGE_ROWS, type Row, Unavailable } from "./database.ts";
import { type Column, TABLES, type Table, type TableName } from "./tables.ts";

interface Client {
  connect(): Promise<void>;
  on(event: "error", listener: () => void): void;
  query(query: { readonly text: string; readonly values?: readonly unknown[] }): Promise<{ readonly rows: Row[] }>;
  end(): Promise<void>;
}

interface Library {
  readonly Client: new (options: object) => Client;
  readonly types: { getTypeParser(id: number): (text: string) => unknown };
}

const CONNECT_TIMEOUT_MS = 10_000;
/** Also the time after which the server gives up on a writer whose host has died with the lock. */
const WRITE_TIMEOUT_MS = 120_000;
const SETTINGS = "SET LOCAL TimeZone = 'UTC'; SET LOCAL DateStyle = ISO";

const POSTGRES: Dialect = {
  types: { integer: "bigint", text: 'text COLLATE "C"', decimal: "numeric", time: "timestamptz", bytes: "bytea" },
  begin: {
    read: `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; ${SETTINGS}`,
    write: `BEGIN ISOLATION LEVEL READ COMMITTED; ${SETTINGS}; SET LOCAL idle_in_transaction_session_timeout = ${WRITE_TIMEOUT_MS};
      SELECT pg_advisory_xact_lock(hashtext('sealstone index ' || current_schema()))`,
  },
  findTable: "SELECT 1 WHERE to_regclass($1) IS NOT NULL",
  tableOptions: () => "",
  replaceView: (name, select) => [`CREATE OR REPLACE VIEW ${name} AS ${select}`],
  sum: (column) => `trim_scale(sum(${column}))`,
  add: (left, right) => `trim_scale(${left} + ${right})`,
  day: (column) => `(${column} AT TIME ZONE 'UTC')::date`,
};

/** By the ids of bigint, date, timestamptz and numeric. They give the cells that SQLite gives. */
const PARSERS: Readonly<Record<number, (text: string) => Cell>> = {
  20: Number,
  1082: String,
  1184: (text) => new Date(text).toISOString(),
  1700: trimZeros,
};

/** SQLSTATE: connection, rollback, resources, shutdown, lock timeout, idle timeout, and a standby that is not promoted yet. */
const TRANSIENT_STATE = /^(08|40|53|57|55P03|25P03|25006)/;

export function openPostgres(url: string, access: "read" | "write"): Database {
  const { query, close } = connectionOf(url, access);
  return {
    dialect: POSTGRES,
    query,
    async *pages(sql, values) {
      await query(`DECLARE pages NO SCROLL CURSOR FOR ${sql}`, values);
      const next = () => query(`FETCH ${PAGE_ROWS} FROM pages`);
      for (let page = await next(); page.length > 0; page = await next()) yield page;
      await query("CLOSE pages");
    },
    async insert(table, rows) {
      const columns = Object.keys(TABLES[table].columns);
      const { select, values } = unnested(table, columns, rows);
      await query(`INSERT INTO ${table} (${columns.join()}) ${select} ${conflictClauseOf(table, POSTGRES)}`, values);
    },
    async remove(table, keys) {
      const { key } = TABLES[table];
      const { select, values } = unnested(table, key, keys);
      await query(`DELETE FROM ${table} WHERE (${key.join()}) IN (${select})`, values);
    },
    async transaction(kind, work) {
      try {
        await query(POSTGRES.begin[kind]);
        const result = await work();
        await query("COMMIT");
        return result;
      } catch (error) {
        await close();
        throw error;
      }
    },
    close,
  };
}

function connectionOf(url: string, access: "read" | "write") {
  if (!isPostgresUrl(url))
    throw usageFailure(
      "name PostgreSQL as postgres://USER@HOST:PORT/DATABASE. Put the password into PGPASSWORD, or percent-encode its signs",
    );
  const file = findPeer("pg");
  if (file === undefined) throw new CommandFailure("environment", "PostgreSQL needs the package pg. Install it with: sealstone install pg");
  const library = createRequire(file)(file) as Library;
  const options = {
    connectionString: url,
    application_name: "sealstone index",
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    keepAlive: true,
    query_timeout: access === "write" ? WRITE_TIMEOUT_MS : undefined,
    types: { getTypeParser: (id: number) => PARSERS[id] ?? library.types.getTypeParser(id) },
  };
  let client: Client | undefined;

  async function query(text: string, values: readonly unknown[] = []): Promise<readonly Row[]> {
    try {
      if (client === undefined) {
        client = new library.Client(options);
        // A lost connection also fails the running query, or the next one. Without a listener it would end the process.
        client.on("error", () => undefined);
        await client.connect();
      }
      return (await client.query({ text, values })).rows;
    } catch (error) {
      const message = `PostgreSQL: ${withoutPasswords(messageOf(error) || `${systemCodeOf(error)}`, url)}`;
      throw client !== undefined && isTransient(error) ? new Unavailable(message) : new CommandFailure("environment", message);
    }
  }

  async function close(): Promise<void> {
    const open = client;
    client = undefined;
    await open?.end();
  }

  return { query, close };
}

/** Only the server's errors have a severity. Of the others, those of the login need the user. */
const isTransient = (error: unknown): boolean =>
  error instanceof Error && "severity" in error
    ? TRANSIENT_STATE.test(systemCodeOf(error) ?? "")
    : !/SASL|SSL|certificate/.test(messageOf(error));

/** Any number of rows as one array for each column. */
function unnested(table: TableName, names: readonly string[], rows: readonly Row[]) {
  const { columns }: Table = TABLES[table];
  const typeOf = (name: string) => (columns[name] as Column).type;
  const parameters = names.map((name, at) => `$${at + 1}::${typeOf(name) === "text" ? "text" : POSTGRES.types[typeOf(name)]}[]`);
  const values = names.map((name) => {
    const cells = rows.map((row) => row[name] ?? null);
    if (typeOf(name) === "bytes") return cells;
    // Without escapes, JSON differs from an array literal only in its brackets, and is much faster than the library's encoder.
    const json = JSON.stringify(cells);
    return json.includes("\\") ? cells : `{${json.slice(1, -1)}}`;
  });
  return { select: `SELECT * FROM unnest(${parameters.join()})`, values };
}
