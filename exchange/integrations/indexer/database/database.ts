/** What the indexer needs of PostgreSQL and SQLite. Values reach SQL only as parameters (IX7). */

import { CommandFailure } from "../../../../command/failure.ts";
import { type CellTypes, TABLES, type Table, type TableName } from "./tables.ts";

export type Cell = CellTypes[keyof CellTypes] | null;
export type Row = Readonly<Record<string, Cell>>;

export interface Dialect {
  readonly types: Readonly<Record<keyof CellTypes, string>>;
  readonly begin: Readonly<Record<"read" | "write", string>>;
  /** Returns a row if the table named $1 exists. */
  readonly findTable: string;
  readonly tableOptions: (table: Table) => string;
  readonly replaceView: (name: string, select: string) => readonly string[];
  /** Both are exact for decimals. */
  readonly sum: (column: string) => string;
  readonly add: (left: string, right: string) => string;
  /** The day of a time, in UTC. */
  readonly day: (column: string) => string;
}

/** One connection. All methods throw CommandFailure. */
export interface Database {
  readonly dialect: Dialect;
  /** Parameters are $1, $2 and so on. */
  query(sql: string, values?: readonly Cell[]): Promise<readonly Row[]>;
  /** For a result of any length. Call it inside a transaction, and read it to its end. */
  pages(sql: string, values?: readonly Cell[]): AsyncIterable<readonly Row[]>;
  insert(table: TableName, rows: readonly Row[]): Promise<void>;
  /** Deletes the rows with these keys. */
  remove(table: TableName, keys: readonly Row[]): Promise<void>;
  /** `work` sees one state of the database. Writing transactions run one at a time. */
  transaction<Result>(access: "read" | "write", work: () => Promise<Result>): Promise<Result>;
  close(): Promise<void>;
}

export const PAGE_ROWS = 1_000;

/** The node or the database cannot be used now, and may be later. */
export class Unavailable extends CommandFailure {
  constructor(message: string) {
    super("environment", message);
  }
}

/** The end of an INSERT into this table. */
export function conflictClauseOf(name: TableName, { add }: Dialect): string {
  const { columns, key, onConflict }: Table = TABLES[name];
  if (onConflict === undefined) return "";
  function assignmentOf(column: string): string {
    if (onConflict === "replace") return `${column} = excluded.${column}`;
    const terms = [`${name}.${column}`, `excluded.${column}`] as const;
    return `${column} = ${columns[column]?.type === "decimal" ? add(...terms) : terms.join(" + ")}`;
  }
  const values = Object.keys(columns).filter((column) => !key.includes(column));
  return `ON CONFLICT (${key.join()}) DO UPDATE SET ${values.map(assignmentOf).join()}`;
}
