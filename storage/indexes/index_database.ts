/** The index of a range of heights in SQLite: block hash → height, height → location in the operation log, and the runs of executed
 *  transactions. It is derived from the logs, so a damaged or foreign database is deleted and rebuilt. Hashes are truncated, and readers
 *  verify matches against the log, so the index can be incomplete but never gives a wrong result.
 *
 *  I3: release 0.1.0 kept a row for each transaction. These rows are still read, and never written. */

import { DatabaseSync, type StatementSync } from "node:sqlite";
import { fromHex, toHex } from "../../types/bytes.ts";
import { type BlockHash, Height, type TransactionHash } from "../../types/ids.ts";
import type { Files } from "../files/files.ts";
import type { TransactionLocation } from "../interface.ts";
import type { FrameLocation } from "../logs/segmented_log.ts";
import type { PageFilters } from "./page_filters.ts";
import { removeDatabase } from "./range_files.ts";
import type { HashStart } from "./run_pages.ts";
import { sqliteSettings } from "./sqlite.ts";
import { openDatabase } from "./sqlite_damage.ts";
import { RUNS_SCHEMA, TransactionRuns } from "./transaction_runs.ts";

export type IndexRow =
  | { readonly type: "block"; readonly height: Height; readonly blockHash: BlockHash }
  | { readonly type: "operation"; readonly height: Height; readonly location: FrameLocation };

/** How far the index is complete. */
export interface IndexMarks {
  readonly finalHeight: Height;
  readonly operationHeight: Height;
}

export class IndexDatabase {
  readonly #database: DatabaseSync;
  readonly #statements: Statements;
  /** Undefined in an index that no older release has written. */
  readonly #findOldRow: StatementSync | undefined;
  readonly runs: TransactionRuns;
  #marks: IndexMarks;

  private constructor(database: DatabaseSync, marks: IndexMarks) {
    this.#database = database;
    this.#marks = marks;
    this.#statements = prepareStatements(database);
    this.runs = new TransactionRuns(database);
    const hasOldRows = database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'transactions'").get() !== undefined;
    if (hasOldRows) this.#findOldRow = database.prepare("SELECT height, position FROM transactions WHERE hash = ?");
  }

  /** The index of the store `storeId`; undefined when it is missing or damaged. Throws when it cannot be used now. */
  static openExisting(files: Files, path: string, storeId: Uint8Array): IndexDatabase | undefined {
    if (!files.exists(path)) return undefined;
    return openDatabase(files.databasePath(path), (database) => {
      database.exec(SETTINGS);
      const row = database.prepare("SELECT version, store, final_height, operation_height FROM marks").get();
      if (row?.store !== toHex(storeId) || (row.version !== INDEX_VERSION && row.version !== OLD_ROWS_VERSION)) return undefined;
      if (row.version === OLD_ROWS_VERSION) database.exec(FROM_OLD_ROWS);
      const marks = { finalHeight: Height.of(Number(row.final_height)), operationHeight: Height.of(Number(row.operation_height)) };
      return new IndexDatabase(database, marks);
    }).opened;
  }

  /** Creates an empty index, replacing any existing file. */
  static create(files: Files, path: string, storeId: Uint8Array): IndexDatabase {
    removeDatabase(files, path);
    const database = new DatabaseSync(files.databasePath(path));
    database.exec(SCHEMA);
    database.prepare("INSERT INTO marks VALUES (?, ?, 0, 0)").run(INDEX_VERSION, toHex(storeId));
    return new IndexDatabase(database, NO_MARKS);
  }

  get bytes(): number {
    const { pages } = this.#statements;
    return Number(pages.get()?.bytes);
  }

  get marks(): IndexMarks {
    return this.#marks;
  }

  /** Writes rows and, when given, new marks in one transaction. */
  write(rows: readonly IndexRow[], marks: IndexMarks): void {
    const { insertBlock, insertOperation, setMarks } = this.#statements;
    this.#database.exec("BEGIN");
    for (const row of rows) {
      if (row.type === "block") insertBlock.run(keyOf(row.blockHash), row.height);
      else insertOperation.run(row.height, row.location.segment, row.location.offset, row.location.length);
    }
    setMarks.run(marks.finalHeight, marks.operationHeight);
    this.#database.exec("COMMIT");
    this.#marks = marks;
  }

  heightOf(blockHash: BlockHash): Height | undefined {
    const row = this.#statements.findBlock.get(keyOf(blockHash));
    return row === undefined ? undefined : Height.of(Number(row.height));
  }

  operationAt(height: Height): FrameLocation | undefined {
    const row = this.#statements.findOperation.get(height);
    return row === undefined ? undefined : { segment: Number(row.segment), offset: Number(row.offset), length: Number(row.length) };
  }

  /** Yields all candidate locations of the transaction, earliest first. */
  *findTransaction(hash: TransactionHash, filters: PageFilters | undefined): Generator<TransactionLocation> {
    const row = this.#findOldRow?.get(keyOf(hash));
    if (row !== undefined) yield { height: Height.of(Number(row.height)), index: Number(row.position) };
    yield* this.runs.find(hash, filters);
  }

  mayHold(start: HashStart, filters: PageFilters): boolean {
    return this.#findOldRow !== undefined || this.runs.mayHold(start, filters);
  }

  /** Forgets operations above `height`. They were lost before they were synced, and will be derived again with the same result. */
  rewindOperations(height: Height): void {
    this.#database.prepare("DELETE FROM operations WHERE height > ?").run(height);
    this.write([], { ...this.#marks, operationHeight: height });
  }

  /** Finality above `height` was lost before it was synced. The same blocks become final again, so their rows may stay. */
  rewindFinality(height: Height): void {
    this.write([], { ...this.#marks, finalHeight: height });
  }

  close(): void {
    this.#database.close();
  }
}

const INDEX_VERSION = 2;
const OLD_ROWS_VERSION = 1;
const NO_MARKS: IndexMarks = { finalHeight: Height.ZERO, operationHeight: Height.ZERO };

const SETTINGS = sqliteSettings(4_096);
const SCHEMA = `${SETTINGS};
  CREATE TABLE marks (version INTEGER NOT NULL, store TEXT NOT NULL, final_height INTEGER NOT NULL, operation_height INTEGER NOT NULL);
  CREATE TABLE blocks (hash BLOB PRIMARY KEY, height INTEGER NOT NULL) WITHOUT ROWID;
  CREATE TABLE operations (height INTEGER PRIMARY KEY, segment INTEGER NOT NULL, offset INTEGER NOT NULL, length INTEGER NOT NULL);
  ${RUNS_SCHEMA}`;
/** I3: everything marked as indexed has its rows, and runs begin above that. */
const FROM_OLD_ROWS = `BEGIN; ${RUNS_SCHEMA}
  INSERT INTO runs_end SELECT operation_height, 0 FROM marks;
  UPDATE marks SET version = ${INDEX_VERSION};
  COMMIT`;

interface Statements {
  readonly insertBlock: StatementSync;
  readonly insertOperation: StatementSync;
  readonly setMarks: StatementSync;
  readonly findBlock: StatementSync;
  readonly findOperation: StatementSync;
  readonly pages: StatementSync;
}

function prepareStatements(database: DatabaseSync): Statements {
  return {
    insertBlock: database.prepare("INSERT OR REPLACE INTO blocks VALUES (?, ?)"),
    insertOperation: database.prepare("INSERT OR REPLACE INTO operations VALUES (?, ?, ?, ?)"),
    setMarks: database.prepare("UPDATE marks SET final_height = ?, operation_height = ?"),
    findBlock: database.prepare("SELECT height FROM blocks WHERE hash = ?"),
    findOperation: database.prepare("SELECT segment, offset, length FROM operations WHERE height = ?"),
    pages: database.prepare("SELECT page_count * page_size AS bytes FROM pragma_page_count(), pragma_page_size()"),
  };
}

function keyOf(hash: string): Uint8Array {
  return fromHex(hash.slice(0, 32));
}
