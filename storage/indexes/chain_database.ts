/** SQLite files that hold what executing one chain produced. Each has a table `marks` with its format version, chain id, first and last height.
 *  HK7: the table `gaps` has the heights that are missing between its rows. HK9: the newest blocks can be taken back. */

import { existsSync, renameSync, rmSync } from "node:fs";
import { DatabaseSync, type StatementSync } from "node:sqlite";
import { assert } from "../../types/assert.ts";
import { type ChainId, Height } from "../../types/ids.ts";
import { rewriteLog, syncDatabase } from "./sqlite.ts";
import { openDatabase } from "./sqlite_damage.ts";
import { lowestUndoneTo, type Rewinding, startUndoLog, type UndoLog, undoAbove } from "./undo_log.ts";

const USED_BYTES_SQL =
  "SELECT (page_count - freelist_count) * page_size AS bytes FROM pragma_page_count(), pragma_freelist_count(), pragma_page_size()";

/** Releases up to 0.5.0 have no such table. */
const GAPS_SCHEMA = "CREATE TABLE IF NOT EXISTS gaps (from_height INTEGER PRIMARY KEY, to_height INTEGER)";
const FILE_ENDS = ["", "-wal", "-shm"];
/** The newest are reported. */
const GAPS_MAX = 16;

/** Both heights are missing too. */
export interface HeightGap {
  readonly fromHeight: Height;
  readonly toHeight: Height;
}

export interface AppendedBlock {
  readonly height: Height;
  /** HK7: the height at which the history begins on this chain. A new file that begins later has a gap. */
  readonly since?: number | undefined;
}

/** The base of such a file: it knows which heights the file holds, and appends blocks. */
export abstract class ChainDatabase {
  readonly #database: DatabaseSync;
  readonly #measure: StatementSync;
  readonly #setMarks: StatementSync;
  #first: Height;
  #height: Height;
  #syncedHeight = Height.ZERO;
  /** False after a failed sync, which may also have been that of an earlier process. */
  #trustsLog = false;
  #gaps: readonly HeightGap[];
  #hasGapsTable: boolean;
  readonly #wasSparse: boolean;
  readonly #rewinding: Rewinding;
  /** It starts with the first block, since a subclass may still add tables. */
  #undoLog: UndoLog | undefined;

  /** `wasSparse`: releases up to 0.5.0 appended only the blocks that had rows, so their last height shows no gap. */
  protected constructor(database: DatabaseSync, rewinding: Rewinding, { wasSparse } = { wasSparse: false }) {
    this.#rewinding = rewinding;
    this.#wasSparse = wasSparse;
    this.#database = database;
    this.#measure = database.prepare(USED_BYTES_SQL);
    this.#setMarks = database.prepare("UPDATE marks SET first = ?, height = ?");
    const marks = database.prepare("SELECT first, height FROM marks").get();
    this.#first = Height.of(Number(marks?.first));
    this.#height = Height.of(Number(marks?.height));
    this.#hasGapsTable = hasGapsTable(database);
    this.#gaps = this.#readGaps();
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

  /** Ascending. The list is replaced when a gap is added. */
  get gaps(): readonly HeightGap[] {
    return this.#gaps;
  }

  /** HK3: a power cut can no longer take the appended blocks. */
  sync(): void {
    if (this.#syncedHeight === this.#height) return;
    // A failed sync leaves pages of the log in the page cache alone, and another sync would skip them (V10).
    const isIntact = this.#trustsLog || rewriteLog(this.#database);
    this.#trustsLog = false;
    syncDatabase(this.#database);
    this.#trustsLog = isIntact;
    this.#syncedHeight = this.#height;
  }

  close(): void {
    this.#database.close();
  }

  /** Appends blocks in ascending order, all or none. After a gap, `first` moves to the block behind it. Earlier rows stay. */
  protected append<Block extends AppendedBlock>(blocks: readonly Block[], insert: (block: Block) => void): void {
    if (blocks.length === 0) return;
    let [first, height] = [this.#first, this.#height];
    this.#undoLog ??= startUndoLog(this.#database, this.#rewinding, height);
    const undoLog = this.#undoLog;
    inTransaction(this.#database, () => {
      if (!this.#hasGapsTable) this.#database.exec(GAPS_SCHEMA);
      for (const block of blocks) {
        assert(block.height > height, "heights are written in order");
        const isGap = block.height !== height + 1 && (this.#hasGapsTable || !this.#wasSparse);
        const beforeGap = `UPDATE marks SET first = ${first}, height = ${height}; DELETE FROM gaps WHERE from_height > ${height}`;
        undoLog.begin(block.height, isGap ? beforeGap : `UPDATE marks SET height = ${block.height - 1}`);
        if (block.height !== height + 1) first = block.height;
        if (isGap) this.#noteGap(height > 0 ? height + 1 : Math.max(1, block.since ?? first), first - 1);
        height = block.height;
        insert(block);
      }
      undoLog.end(height);
      this.#setMarks.run(first, height);
    });
    const hasSkipped = first !== this.#first;
    [this.#first, this.#height, this.#hasGapsTable] = [first, height, true];
    if (hasSkipped) this.#gaps = this.#readGaps();
  }

  #noteGap(from: number, to: number): void {
    if (from <= to) this.#database.prepare("INSERT INTO gaps VALUES (?, ?)").run(from, to);
  }

  #readGaps(): readonly HeightGap[] {
    if (!this.#hasGapsTable) return [];
    return this.#database
      .prepare("SELECT from_height, to_height FROM gaps ORDER BY from_height DESC LIMIT ?")
      .all(GAPS_MAX)
      .map((row) => ({ fromHeight: Height.of(Number(row.from_height)), toHeight: Height.of(Number(row.to_height)) }))
      .reverse();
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
  const { opened, contentError } = openDatabase(file, (database) => {
    database.exec(options.settings);
    const marks = database.prepare("SELECT version, chain FROM marks").get();
    return marks?.version === version && marks.chain === chainId ? database : undefined;
  });
  if (opened !== undefined) return opened;
  // A new file has no marks. A damaged one is kept, because events cannot be rebuilt from blocks.
  if (contentError !== undefined && !contentError.message.includes("no such table")) setAside(file);
  for (const end of FILE_ENDS) rmSync(`${file}${end}`, { force: true });
  const fresh = new DatabaseSync(file);
  try {
    fresh.exec(`${options.schema}; ${GAPS_SCHEMA}`);
    fresh.prepare("INSERT INTO marks VALUES (?, ?, 1, 0)").run(version, chainId);
  } catch (error) {
    fresh.close();
    throw error;
  }
  return fresh;
}

/** HK9: takes a closed file back to the height, or as near to it as it can go, atomically and durably. Returns its last height then.
 *  `isLastDropped`: whether its last block goes in any case, if the undo log has it. */
export function rewindChainDatabase(
  file: string,
  { deletions, loggedTables }: Rewinding,
  goal: { readonly height: Height; readonly isLastDropped?: (last: number) => boolean },
): number {
  if (!existsSync(file)) return 0;
  const database = new DatabaseSync(file);
  try {
    const marks = database.prepare("SELECT first, height FROM marks").get();
    const last = Number(marks?.height);
    const undoneTo = lowestUndoneTo(database, last);
    const wanted = Math.min(goal.height, undoneTo < last && goal.isLastDropped?.(last) === true ? last - 1 : last);
    // Without logged tables, only a gap needs the log.
    const height = Math.max(wanted, loggedTables.length === 0 ? Math.min(undoneTo, Number(marks?.first)) : undoneTo);
    if (height >= last) return last;
    database.exec("PRAGMA fullfsync = ON; PRAGMA synchronous = FULL");
    inTransaction(database, () => {
      if (undoneTo < last) undoAbove(database, height);
      for (const deletion of deletions) database.prepare(deletion).run(height);
      database.prepare("UPDATE marks SET height = min(height, ?)").run(height);
    });
    return height;
  } finally {
    database.close();
  }
}

/** HK7: renames a file that cannot be used. The copy replaces an earlier one. */
export function setAside(file: string): void {
  for (const end of FILE_ENDS) rmSync(`${file}.damaged${end}`, { force: true });
  for (const end of FILE_ENDS) if (existsSync(`${file}${end}`)) renameSync(`${file}${end}`, `${file}.damaged${end}`);
}

/** HK6: the last height in such a file. 0 if it is missing or empty, or cannot be read, which its keeper reports. Undefined for a sparse
 *  file of 0.5.0, whose last row does not tell how far it is complete. */
export function lastHeightIn(file: string, { wasSparse = false }: { readonly wasSparse?: boolean } = {}): Height | undefined {
  if (!existsSync(file)) return Height.ZERO;
  let database: DatabaseSync | undefined;
  try {
    database = new DatabaseSync(file);
    const height = Height.of(Number(database.prepare("SELECT height FROM marks").get()?.height ?? 0));
    return wasSparse && !hasGapsTable(database) ? undefined : height;
  } catch {
    return Height.ZERO;
  } finally {
    database?.close();
  }
}

const hasGapsTable = (database: DatabaseSync): boolean =>
  database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'gaps'").get() !== undefined;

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
