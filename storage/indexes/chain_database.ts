/** SQLite files that hold what executing one chain produced. Each has a table `marks` with its format version, chain id, first and last height. */

import { rmSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import type { ChainId } from "../../types/ids.ts";
import { isSqliteUnavailable } from "./sqlite.ts";

export const USED_BYTES_SQL =
  "SELECT (page_count - freelist_count) * page_size AS bytes FROM pragma_page_count(), pragma_freelist_count(), pragma_page_size()";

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
    // A new file has no marks, and a damaged one begins again. No block gives the events back, so a full disk must not cost them.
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
    // Where the disk is full, SQLite may have rolled back by itself.
    if (database.isTransaction) database.exec("ROLLBACK");
    throw error;
  }
}
