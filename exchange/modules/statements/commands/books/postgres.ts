/** BR15 Reads a PostgreSQL view as one snapshot, and never writes. BR29 Names are quoted as identifiers, and no message has a password. */

import process from "node:process";
import { messageOf, systemCodeOf, usageFailure } from "../../../../../command/failure.ts";
import { isPostgresUrl, withoutPasswords } from "../../../../../command/postgres_url.ts";
import { InputError } from "../../../../../types/assets/units.ts";
import { columnsOf, parseColumnChoice } from "../../books/columns.ts";
import { type BookContent, checkEntryCount, type ReadOptions, shortened } from "../../books/reading.ts";
import type { Row, Table } from "../../books/rows.ts";
import { readTable } from "../../books/table.ts";
import { loadLibrary } from "./libraries.ts";

/** The part of pg that is used. */
interface Client {
  connect(): Promise<void>;
  query(query: { text: string; rowMode: "array" }): Promise<{ rows: (string | null)[][]; fields: { name: string; dataTypeID: number }[] }>;
  on(event: "error", listener: (error: unknown) => void): void;
  end(): Promise<void>;
}

const CONNECT_TIMEOUT_MS = 10_000;
const STATEMENT_TIMEOUT_MS = 120_000;
const FETCH_ROWS = 10_000;
const CELL_CHARACTERS_MAX = 256;
/** BR91: of a column without a role, enough to know a direction, a currency or a status. */
const SPARE_CHARACTERS_MAX = 24;
/** The text of this type has the currency sign of the server's locale, whatever currency it holds. */
const MONEY_TYPE = 790;
/** PostgreSQL cuts off a longer name, which might then be another view's. */
const NAME_BYTES_MAX = 63;

const identifierOf = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** `view` or `schema.view` as SQL. Case counts, and a part that holds a dot stands in double quotes. Throws CommandFailure "usage". */
export function quotedViewOf(view: string): string {
  const [, ...parts] = /^(?:("(?:[^"]|"")+"|[^."][^.]*)\.)?("(?:[^"]|"")+"|[^."][^.]*)$/.exec(view.slice(0, 1_000)) ?? [];
  const names = parts.filter(Boolean).map((part) => (/^".+"$/s.test(part) ? part.slice(1, -1).replaceAll('""', '"') : part));
  if (names.length === 0 || names.some((name) => name.includes("\0") || new TextEncoder().encode(name).length > NAME_BYTES_MAX))
    throw usageFailure(`name a view as pg:VIEW or pg:SCHEMA.VIEW, each part of at most ${NAME_BYTES_MAX} bytes`);
  return names.map(identifierOf).join(".");
}

/** The server's URL, or undefined if the variables of libpq name it. Throws CommandFailure "usage", which never repeats the URL. */
function urlOf(database: string | undefined): string | undefined {
  const { DATABASE_URL, PGHOST, PGDATABASE } = process.env;
  const url = database ?? (DATABASE_URL || undefined);
  if (url === undefined && (PGHOST || PGDATABASE)) return undefined;
  if (url !== undefined && isPostgresUrl(url)) return url;
  throw usageFailure(
    "name the server as postgres://USER@HOST:PORT/DATABASE with --database or in DATABASE_URL. " +
      "Put the password into PGPASSWORD, or percent-encode its signs",
  );
}

/** Throws CommandFailure for the user's or the machine's setup, and InputError if the server or the view cannot be read now. */
export async function readView(view: string, database: string | undefined, options: ReadOptions): Promise<BookContent> {
  const [source, url] = [quotedViewOf(view), urlOf(database)];
  const library = loadLibrary("pg") as { readonly Client: new (options: object) => Client };
  let client: Client | undefined;
  let snapshot: Snapshot;
  try {
    client = new library.Client({
      connectionString: url,
      application_name: "sealstone reconcile",
      connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
      query_timeout: STATEMENT_TIMEOUT_MS + CONNECT_TIMEOUT_MS,
    });
    // A lost connection also fails the running query, or the next one. Without a listener it would end the process.
    client.on("error", () => undefined);
    await client.connect();
    snapshot = await snapshotOf(client, source, options);
  } catch (error) {
    if (error instanceof InputError) throw error;
    const hint = systemCodeOf(error) === "42P01" ? "; capitals count, and a schema stands in front, as in pg:books.payments" : "";
    throw new InputError(`PostgreSQL: ${shortened(withoutPasswords(messageOf(error) || `${systemCodeOf(error)}`, url))}${hint}`);
  } finally {
    await client?.end();
  }
  return { ...readTable(snapshot, { ...options, decimalMark: options.decimalMark ?? "." }).book, cutOffMs: snapshot.takenMs };
}

type Snapshot = Table & { readonly takenMs: number };

async function snapshotOf(client: Client, source: string, options: ReadOptions): Promise<Snapshot> {
  const query = (text: string) => client.query({ text, rowMode: "array" });
  await query(
    "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET LOCAL DateStyle = ISO; SET LOCAL bytea_output = hex; " +
      `SET LOCAL extra_float_digits = 1; SET LOCAL statement_timeout = ${STATEMENT_TIMEOUT_MS}`,
  );
  // The transaction began before its snapshot was taken, so whatever was committed by this time is in it.
  const takenMs = Number((await query("SELECT floor(extract(epoch FROM now()) * 1000)::text")).rows[0]?.[0]);
  const { fields } = await query(`SELECT * FROM ${source} LIMIT 0`);
  const names = fields.map(({ name }) => name);
  const columns = columnsOf(names, parseColumnChoice(options.columns));
  const used = new Set(Object.values(columns));
  const selected = fields.map(({ name, dataTypeID }, at) => {
    const value = `${identifierOf(name)}${dataTypeID === MONEY_TYPE ? "::numeric" : ""}`;
    return `left(${value}::text, ${used.has(at) ? CELL_CHARACTERS_MAX : SPARE_CHARACTERS_MAX})`;
  });
  await query(`DECLARE entries NO SCROLL CURSOR FOR SELECT ${selected.join(", ")} FROM ${source}`);
  const idAt = columns.id ?? -1;
  const rows: Row[] = [];
  for (let fetched = FETCH_ROWS; fetched === FETCH_ROWS;) {
    const batch = (await query(`FETCH ${FETCH_ROWS} FROM entries`)).rows;
    for (const values of batch) {
      const cells = values.map((value) => value?.trim() ?? "");
      rows.push({ cells, position: cells[idAt] ? `the row with id ${shortened(cells[idAt])}` : `row ${rows.length + 1}` });
    }
    checkEntryCount(rows.length);
    fetched = batch.length;
  }
  await query("COMMIT");
  return { names, columns, rows, takenMs, isMadeForReader: used.size === names.length && columns.type === undefined };
}
