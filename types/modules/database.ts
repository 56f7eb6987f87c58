/** An application's SQL database is a file whose pages are the rows of one ordinary table (sqlite/SPEC.md). This is what the ledger, the
 *  engine and a client share of it. */

import { writeHex } from "../bytes.ts";
import { t } from "../schema/index.ts";
import type { TableDeclaration, Values } from "./declaration.ts";
import { TABLE_DEPTH_MAX } from "./limits.ts";

/** An INTEGER is read as a number if it is a safe integer, and otherwise as a bigint. */
export type SqlValue = null | number | bigint | string | Uint8Array;
/** A boolean is stored as 1 or 0. */
export type SqlInput = SqlValue | boolean;
export type SqlRow = Record<string, SqlValue>;

/** What a handler gets as `db`. Each call runs one statement, with one value for each `?`. A statement that fails changes nothing, and
 *  throws a `SqlError`. */
export interface Sql {
  all<Row = SqlRow>(sql: string, ...values: readonly SqlInput[]): Row[];
  /** The first row, or undefined. */
  get<Row = SqlRow>(sql: string, ...values: readonly SqlInput[]): Row | undefined;
  /** Returns the number of rows that the statement itself has inserted, updated or deleted. */
  run(sql: string, ...values: readonly SqlInput[]): number;
}

/** All that the engine can see of the world. What a member throws ends the statement, and reaches the handler unchanged. */
export interface PageFile {
  /** What `'now'` means. */
  readonly timeMs: number;
  /** The most that `charge` accepts. */
  readonly workLeft: number;
  charge(work: number): void;
  /** Pages count from 0. One beyond the end is read as zeros. */
  read(page: number, target: Uint32Array, at: number): void;
  /** Throws in a query. */
  requireWritable(): void;
  /** Counts its own work. */
  write(page: number, source: Uint32Array, at: number): void;
  /** For a failure of the host, such as a lack of memory. The handler cannot catch it. */
  halt(error: unknown): never;
}

/** The table of pages, as the kernel offers it. */
export interface PageTable extends Pick<PageFile, "workLeft" | "charge" | "requireWritable" | "halt"> {
  readPage: PageFile["read"];
  /** Adds the pages up to this one, or aborts with `tableFull` if that would make more than `pagesMax`. */
  writePage(page: number, source: Uint32Array, at: number, pagesMax: number): void;
}

/** QL10: for a table that must keep its rows during an upgrade, the name that it had before. Undefined for any other table. */
export type KeptTables = (table: string) => string | undefined;

/** What `sqlite()` returns. */
export interface Database {
  /** The statements that this version of the application applies to the schema. */
  readonly script: string;
  /** The tables that may lose rows through the script and `activate`. */
  readonly discards: readonly string[];
  readonly pagesMax: number;
  /** Names the engine's build and the rules under which it runs. */
  readonly engine: string;
  /** Reads the engine's file, once. Throws an error that says what to install. */
  load(): void;
  /** The schema must not change while the result is in use. A statement fails if it deletes a row of a table in `kept`. */
  connect(file: PageFile, kept?: KeptTables): Sql;
  /** Runs the script. `version` is the application's. */
  migrate(file: PageFile, version: number): KeptTables;
  /** QL13: tries the script on the schema that the earlier ones make, oldest first. Returns what is wrong with it, or undefined. */
  rehearse(earlier: readonly Database[]): string | undefined;
}

export const PAGES_TABLE = "sqlPages";
export const PAGE_BYTES = 1_024;
export const PAGE_WORDS = PAGE_BYTES / 4;

const PART_BYTES = 32;
/** A field of bytes begins with its length, which would shift the page against the words of its records. */
const PARTS = Array.from({ length: PAGE_BYTES / PART_BYTES }, (_, at) => `b${at}`);

export const PAGES_DECLARATION: TableDeclaration = {
  key: { page: t.u32 },
  value: Object.fromEntries(PARTS.map((name) => [name, t.hash])),
  depth: TABLE_DEPTH_MAX,
  ordered: false,
};

/** The bytes of the page that a value of the table `sqlPages` holds. */
export function pageOfRow(value: Values): Uint8Array {
  const page = new Uint8Array(PAGE_BYTES);
  for (const [at, name] of PARTS.entries()) writeHex(value[name] as string, page, at * PART_BYTES);
  return page;
}

/** The number of pages of the file that begins with this page. */
export const pageCountOf = (first: Uint8Array): number => new DataView(first.buffer, first.byteOffset).getUint32(28);

export interface ReadOnlyFile extends PageFile {
  /** The pages that were read. */
  readonly touched: ReadonlySet<number>;
  /** What `pageOf` has thrown, or a RangeError once the work is used up. A handler may have caught it. */
  readonly failure: { readonly error: unknown } | undefined;
}

export interface PageSource {
  readonly timeMs: number;
  /** For all statements together. */
  readonly workMax: number;
  /** It is asked only for pages that exist. */
  readonly pageOf: (page: number) => Uint8Array;
}

/** A file for queries outside the ledger. After its first failure, every statement fails in the same way. */
export function readOnlyFile({ timeMs, workMax, pageOf }: PageSource): ReadOnlyFile {
  const touched = new Set<number>();
  const file = {
    timeMs,
    workLeft: workMax,
    touched,
    failure: undefined as ReadOnlyFile["failure"],
    charge(work: number): void {
      if (file.failure !== undefined) throw file.failure.error;
      if (work > file.workLeft) file.halt(new RangeError("workExceeded"));
      file.workLeft -= work;
    },
    read(page: number, target: Uint32Array, at: number): void {
      touched.add(page);
      try {
        new Uint8Array(target.buffer, target.byteOffset + 4 * at, PAGE_BYTES).set(pageOf(page));
      } catch (error) {
        file.halt(error);
      }
    },
    requireWritable(): never {
      throw new TypeError("a query cannot change the state");
    },
    write: (): void => file.requireWritable(),
    halt(error: unknown): never {
      file.failure ??= { error };
      throw error;
    },
  };
  return file;
}
