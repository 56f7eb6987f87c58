/** SQLite files that hold what executing one chain produced. Each has a table `marks` with its format version, chain id, first and last height. */

import { rmSync } from "node:fs";
import { DatabaseSync, type StatementSync } from "node:sqlite";
import { assert } from "../../types/assert.ts";
import { type ChainId, Height } from "../../types/ids.ts";
import { isSqliteUnavailable } from "./sqlite.ts";

const USED_BYTES_SQL =
  "SELECT (page_count - freelist_count) * page_size AS bytes FROM pragma_page_count(), pragma_freelist_count(), pragma_page_size()";

/** The base of such a file: it knows which heights the file holds, and appends blocks. */
export abstract class ChainDatabase {
  readonly #database: DatabaseSync;
  readonly #measure: StatementSync;
  readonly #setMarks: StatementSync;
  #first: Height;
  #height: Height;

  protected constructor(database: DatabaseSync) {
    this.#database = database;
    this.#measure = database.prepare(USED_BYTES_SQL);
    this.#setMarks = database.prepare("UPDATE marks SET first = ?, height = ?");
    const marks = database.prepare("SELECT first, height FROM marks").get();
    this.#first = Height.of(Number(marks?.first));
    this.#height = Height.of(Number(marks?.height));
  }

  /** The file holds all heights from this one to `height`. */
  get first(): Height {
    return this.#first;
  }

  get height(): Height {
    return this.#height;
  }

  /** The bytes in use. SQLite reuses the pages of deleted rows, so the file has the highest size that this ever had. */
  get bytes(): number {
    return Number(this.#measure.get()?.bytes);
  }

  close(): void {
    this.#database.close();
  }

  /** Appends blocks in ascending order, all or none. After a gap, `first` moves to the block behind it. */
  protected append<Block extends { readonly height: Height }>(blocks: readonly Block[], insert: (block: Block) => void): void {
    let [first, height] = [this.#first, this.#height];
    inTransaction(this.#database, () => {
      for (const block of blocks) {
        assert(block.height > height, "heights are written in order");
        if (block.height !== height + 1) first = block.height;
        height = block.height;
        insert(block);
      }
      this.#setMarks.run(first, height);
    });
    [this.#first, this.#height] = [first, height];
  }

  protected setFirst(first: Height): void {
    this.#setMarks.run(first, this.#height);
    this.#first = first;
  }
}

/** Replaces a file that is damaged, or of another chain or version, by an empty one. Throws when the file cannot be used now. */
export function openChainDatabase(options: {
  readonly file: string;
  readonly chainId: ChainId;
  readonly version: number;
  readonly settings: string;
  readonly schema: string;
}): DatabaseSync {
  const { file, chainId, version } = options;
  let database: DatabaseSync | undefined;
  try {
    database = new DatabaseSync(file);
    database.exec(options.settings);
    const marks = database.prepare("SELECT version, chain FROM marks").get();
    if (marks?.version === version && marks.chain === chainId) return database;
  } catch (error) {
    // A new file has no marks, and a damaged one is recreated. Events cannot be rebuilt from blocks, so a full disk must not cause their
    // deletion.
    if (!(error instanceof Error) || isSqliteUnavailable(error)) {
      database?.close();
      throw error;
    }
  }
  database?.close();
  for (const end of ["", "-wal", "-shm"]) rmSync(`${file}${end}`, { force: true });
  const fresh = new DatabaseSync(file);
  fresh.exec(options.schema);
  fresh.prepare("INSERT INTO marks VALUES (?, ?, 1, 0)").run(version, chainId);
  return fresh;
}

/** Commits all that `write` does, or nothing if it throws. */
export function inTransaction(database: DatabaseSync, write: () => void): void {
  database.exec("BEGIN");
  try {
    write();
    database.exec("COMMIT");
  } catch (error) {
    // On a full disk, SQLite may already have rolled back.
    if (database.isTransaction) database.exec("ROLLBACK");
    throw error;
  }
}
