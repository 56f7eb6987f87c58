/** HK9: the undo log of a history, which can take its newest blocks back. The table `undo` has SQL statements, to be run from the newest to
 *  the oldest. Temporary triggers write them, so an earlier release that opens the file meets no trigger. */

import type { DatabaseSync } from "node:sqlite";
import { EXECUTION_LAG_MAX } from "../../types/limits.ts";

/** How the blocks above a height leave a history. It must cover every table that a block writes. */
export interface Rewinding {
  /** For rows that no later block changes. Each statement takes the height, and reads few rows besides those that it deletes. */
  readonly deletions: readonly string[];
  /** The other tables, such as sums. Each change of them costs a row of the undo log. */
  readonly loggedTables: readonly string[];
}

export interface UndoLog {
  /** Logs the changes that follow as those of this block. `statement` takes back what the caller changes in other tables. */
  begin(height: number, statement: string): void;
  /** Call it before the commit. Later changes, such as those of pruning, are not logged. */
  end(height: number): void;
}

/** A block with content names a certified result at most `EXECUTION_LAG_MAX` below it (R2). */
export const UNDO_HEIGHTS = 4 * EXECUTION_LAG_MAX;

/** For a table whose key or an index begins with the height. */
export const deletionByHeight = (table: string): string => `DELETE FROM ${table} WHERE height > ?`;

/** For a table whose row ids ascend with the height. */
export const deletionByRowId = (table: string): string =>
  `DELETE FROM ${table} WHERE rowid > coalesce((SELECT rowid FROM ${table} WHERE height <= ? ORDER BY rowid DESC LIMIT 1), -1)`;

/** `height` is the file's last. It may be called again after it has thrown. */
export function startUndoLog(database: DatabaseSync, { loggedTables }: Rewinding, height: number): UndoLog {
  // REPLACE runs the triggers of its deletions only if they may recurse.
  database.exec(`PRAGMA temp_store = MEMORY; PRAGMA recursive_triggers = ON;
    CREATE TABLE IF NOT EXISTS undo (id INTEGER PRIMARY KEY, height INTEGER NOT NULL, statement TEXT NOT NULL);
    CREATE TEMP TABLE IF NOT EXISTS appending (id INTEGER PRIMARY KEY, height INTEGER NOT NULL)`);
  if (lowestUndoneTo(database, height) === height) database.exec("DELETE FROM undo");
  for (const table of loggedTables) database.exec(triggersOf(database, table));
  const insert = database.prepare("INSERT INTO undo VALUES (NULL, ?, ?)");
  const setAppending = database.prepare("REPLACE INTO appending VALUES (0, ?)");
  const endAppending = database.prepare("DELETE FROM appending");
  const trim = database.prepare("DELETE FROM undo WHERE id < (SELECT id FROM undo WHERE height > ? ORDER BY id LIMIT 1)");
  return {
    begin(next, statement) {
      insert.run(next, statement);
      if (loggedTables.length > 0) setAppending.run(next);
    },
    end(last) {
      if (loggedTables.length > 0) endAppending.run();
      trim.run(last - UNDO_HEIGHTS);
    },
  };
}

/** The lowest height that the log can restore in a file that ends at `height`. If a release up to 0.6.0 has appended to it, that is
 *  `height` itself. */
export function lowestUndoneTo(database: DatabaseSync, height: number): number {
  if (database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'undo'").get() === undefined) return height;
  const heightAt = (order: string) => database.prepare(`SELECT height FROM undo ORDER BY id ${order} LIMIT 1`).get()?.height;
  return heightAt("DESC") === height ? Number(heightAt("ASC")) - 1 : height;
}

/** Takes back the logged changes of the blocks above the height. Call it in a transaction, on a connection without the triggers. */
export function undoAbove(database: DatabaseSync, height: number): void {
  const rows = database.prepare("SELECT statement FROM undo WHERE height > ? ORDER BY id DESC").all(height);
  for (const { statement } of rows) database.exec(String(statement));
  database.prepare(deletionByHeight("undo")).run(height);
}

function triggersOf(database: DatabaseSync, table: string): string {
  const columns = database.prepare("SELECT name, pk FROM pragma_table_info(?)").all(table);
  const declaredKey = columns.filter(({ pk }) => pk !== 0).map(({ name }) => String(name));
  const key = declaredKey.length > 0 ? declaredKey : ["rowid"];
  const all = [...new Set([...key, ...columns.map(({ name }) => String(name))])];
  const valuesOf = (row: string, names: readonly string[]): string => names.map((name) => `quote(${row}.${name})`).join(" || ',' || ");
  const restore = `'REPLACE INTO ${table} (${all.join()}) VALUES (' || ${valuesOf("old", all)} || ')'`;
  const remove = `'DELETE FROM ${table} WHERE (${key.join()}) = (' || ${valuesOf("new", key)} || ')'`;
  return Object.entries({ INSERT: remove, UPDATE: restore, DELETE: restore })
    .map(
      ([change, statement]) => `CREATE TEMP TRIGGER IF NOT EXISTS undo_${table}_${change} AFTER ${change} ON ${table}
        BEGIN INSERT INTO undo SELECT NULL, height, ${statement} FROM appending; END`,
    )
    .join(";");
}
