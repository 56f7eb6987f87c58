/** OR21: the batches of all rollups, in an SQLite file next to the store. Rows are in the order of execution. */

import type { DatabaseSync } from "node:sqlite";
import type { RowsOfBlock } from "../../../../node/history/block_recorder.ts";
import { ChainDatabase, openChainDatabase } from "../../../../storage/indexes/chain_database.ts";
import { sqliteSettings } from "../../../../storage/indexes/sqlite.ts";
import { deletionByRowId, type Rewinding } from "../../../../storage/indexes/undo_log.ts";
import type { ChainId, Height } from "../../../../types/ids.ts";

export interface BatchRow {
  readonly rollup: number;
  readonly batch: number;
  /** What `encodeBatch` returns. */
  readonly data: Uint8Array;
}

export const BATCH_FILE = "rollups.sqlite";
export const BATCH_REWINDING: Rewinding = { deletions: [deletionByRowId("batches")], loggedTables: [] };

const VERSION = 1;
const SETTINGS = sqliteSettings(4_096);
const SCHEMA = `${SETTINGS};
  CREATE TABLE marks (version INTEGER NOT NULL, chain TEXT NOT NULL, first INTEGER NOT NULL, height INTEGER NOT NULL);
  CREATE TABLE batches (rollup INTEGER NOT NULL, batch INTEGER NOT NULL, height INTEGER NOT NULL, data BLOB NOT NULL);
  CREATE UNIQUE INDEX batches_by_rollup ON batches (rollup, batch);`;

export class BatchFile extends ChainDatabase {
  readonly #statements: ReturnType<typeof prepareStatements>;

  private constructor(database: DatabaseSync) {
    super(database, BATCH_REWINDING, { wasSparse: true });
    this.#statements = prepareStatements(database);
  }

  /** Replaces a file that is damaged, or of another chain or format. Throws when the file cannot be used now. */
  static open({ file, chainId }: { readonly file: string; readonly chainId: ChainId }): BatchFile {
    return new BatchFile(openChainDatabase({ file, chainId, version: VERSION, settings: SETTINGS, schema: SCHEMA }));
  }

  write(blocks: readonly RowsOfBlock<BatchRow>[]): void {
    const fresh = blocks.filter(({ height }) => height > this.height);
    this.append(fresh, ({ height, entries }) => {
      for (const { rollup, batch, data } of entries) this.#statements.insert.run(rollup, batch, height, data);
    });
  }

  /** The batches of the range up to the first that the file lacks. */
  read({ rollup, from, count }: { readonly rollup: number; readonly from: number; readonly count: number }): readonly Uint8Array[] {
    const rows = this.#statements.list.all(rollup, from, from + count);
    return rows.filter(({ batch }, at) => Number(batch) === from + at).map(({ data }) => new Uint8Array(data as Uint8Array));
  }

  forgetSome(below: Height, count: number): boolean {
    return Number(this.#statements.forget.run(count, below).changes) > 0;
  }
}

const prepareStatements = (database: DatabaseSync) => ({
  insert: database.prepare("INSERT INTO batches VALUES (?, ?, ?, ?)"),
  list: database.prepare("SELECT batch, data FROM batches WHERE rollup = ? AND batch >= ? AND batch < ? ORDER BY batch"),
  forget: database.prepare("DELETE FROM batches WHERE rowid < (SELECT min(rowid) FROM batches) + ? AND height < ?"),
});
