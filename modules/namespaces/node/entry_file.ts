/** SQ6: the entries of all namespaces with their data, in an SQLite file next to the store. Rows are in the order of execution. */

import type { DatabaseSync } from "node:sqlite";
import { ChainDatabase, openChainDatabase } from "../../../storage/indexes/chain_database.ts";
import { sqliteSettings } from "../../../storage/indexes/sqlite.ts";
import { deletionByRowId, type Rewinding } from "../../../storage/indexes/undo_log.ts";
import { fromHex, toHex } from "../../../types/bytes.ts";
import type { AccountId, ChainId, Height } from "../../../types/ids.ts";
import { PAGE_DATA_BYTES_MAX, type ServedEntry } from "../wire/entries_route.ts";

export interface EntriesOfBlock {
  readonly height: Height;
  readonly timeMs: number;
  readonly entries: readonly (Pick<ServedEntry, "sender" | "dataHash" | "bundleHash"> & {
    readonly name: string;
    readonly index: number;
    readonly previous: string;
    readonly data: Uint8Array;
  })[];
}

export interface EntryRange {
  readonly name: string;
  readonly from: number;
  readonly count: number;
  readonly data: boolean;
}

export type StoredEntry = ServedEntry & { readonly index: number; readonly previous: string };

export const ENTRY_FILE = "namespaces.sqlite";
export const ENTRY_REWINDING: Rewinding = { deletions: [deletionByRowId("entries")], loggedTables: [] };

const VERSION = 1;
const SETTINGS = sqliteSettings(4_096);
/** `hashes` is the previous head, the sender, the data hash and the bundle hash. */
const SCHEMA = `${SETTINGS};
  CREATE TABLE marks (version INTEGER NOT NULL, chain TEXT NOT NULL, first INTEGER NOT NULL, height INTEGER NOT NULL);
  CREATE TABLE entries (
    name TEXT NOT NULL, position INTEGER NOT NULL, height INTEGER NOT NULL, time_ms INTEGER NOT NULL, hashes BLOB NOT NULL, data BLOB);
  CREATE UNIQUE INDEX entries_by_name ON entries (name, position);`;

export class EntryFile extends ChainDatabase {
  readonly #statements: ReturnType<typeof prepareStatements>;

  private constructor(database: DatabaseSync) {
    super(database, ENTRY_REWINDING, { wasSparse: true });
    this.#statements = prepareStatements(database);
  }

  /** Replaces a file that is damaged, or of another chain or format. Throws when the file cannot be used now. */
  static open({ file, chainId }: { readonly file: string; readonly chainId: ChainId }): EntryFile {
    return new EntryFile(openChainDatabase({ file, chainId, version: VERSION, settings: SETTINGS, schema: SCHEMA }));
  }

  /** Appends blocks in ascending order, atomically. Blocks that are replayed after a start may be there already, and are skipped. */
  write(blocks: readonly EntriesOfBlock[]): void {
    const fresh = blocks.filter(({ height }) => height > this.height);
    this.append(fresh, ({ height, timeMs, entries }) => {
      for (const { name, index, previous, sender, dataHash, bundleHash, data } of entries) {
        const hashes = fromHex(previous + sender + dataHash + bundleHash);
        // Runtimes differ in how they bind an empty array.
        this.#statements.insert.run(name, index, height, timeMs, hashes, data.length === 0 ? null : data);
      }
    });
  }

  /** Those of the range that the file has. The data ends before the entry with which it would exceed a page's limit. */
  read({ name, from, count, data: hasData }: EntryRange): readonly StoredEntry[] {
    const { list, data } = this.#statements;
    let bytes = 0;
    return list.all(name, from, from + count).map((row) => {
      const hashes = toHex(row.hashes as Uint8Array);
      const hashAt = (number: number): string => hashes.slice(64 * number, 64 * number + 64);
      bytes += Number(row.bytes);
      const isServed = hasData && bytes <= PAGE_DATA_BYTES_MAX;
      return {
        index: Number(row.position),
        height: Number(row.height),
        timeMs: Number(row.time_ms),
        previous: hashAt(0),
        sender: hashAt(1) as AccountId,
        dataHash: hashAt(2),
        bundleHash: hashAt(3),
        data: isServed ? new Uint8Array((data.get(Number(row.id))?.data as Uint8Array | null) ?? []) : null,
      };
    });
  }

  /** The index of the first entry from `from` on that the file has. */
  firstFrom(name: string, from: number): number | undefined {
    const position = this.#statements.first.get(name, from)?.position;
    return position === null ? undefined : Number(position);
  }

  /** Deletes up to `count` of the oldest entries, if they are below the height. Returns false if it found none. */
  forgetSome(below: Height, count: number): boolean {
    return Number(this.#statements.forget.run(count, below).changes) > 0;
  }
}

const prepareStatements = (database: DatabaseSync) => ({
  insert: database.prepare("INSERT INTO entries VALUES (?, ?, ?, ?, ?, ?)"),
  list: database.prepare(
    `SELECT rowid AS id, position, height, time_ms, hashes, ifnull(length(data), 0) AS bytes FROM entries
      WHERE name = ? AND position >= ? AND position < ? ORDER BY position`,
  ),
  data: database.prepare("SELECT data FROM entries WHERE rowid = ?"),
  first: database.prepare("SELECT min(position) AS position FROM entries WHERE name = ? AND position >= ?"),
  forget: database.prepare("DELETE FROM entries WHERE rowid < (SELECT min(rowid) FROM entries) + ? AND height < ?"),
});
