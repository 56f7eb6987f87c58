/** `sealstone/sqlite` in a browser, which cannot look for the engine's file. */

import { defineDatabase, type SqliteOptions } from "../../sqlite/database.ts";
import type { Database } from "../../types/modules/database.ts";

export { loadSqlite } from "../../sqlite/database.ts";
export { SqlError } from "../../sqlite/error.ts";

export const sqlite = (script: string, options: SqliteOptions = {}): Database =>
  defineDatabase(script, options, () => {
    throw new Error('SQL needs its engine: first await loadSqlite(url) of "sealstone/sqlite", with the URL of sqlite3.wasm');
  });
