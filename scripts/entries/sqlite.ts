/** `sealstone/sqlite` on Node and Deno: the SQL database of an application. */

import { defineDatabase, type SqliteOptions } from "../../sqlite/database.ts";
import { findEngine } from "../../sqlite/find_engine.ts";
import type { Database } from "../../types/modules/database.ts";

export { loadSqlite, type SqliteOptions } from "../../sqlite/database.ts";
export { SqlError, type SqlErrorCode } from "../../sqlite/error.ts";
export type { Database, Sql, SqlInput, SqlRow, SqlValue } from "../../types/modules/database.ts";

/** The `database` of an application. `script` creates the schema, and in a later version changes it. It runs once, when the version
 *  becomes active. */
export const sqlite = (script: string, options: SqliteOptions = {}): Database => defineDatabase(script, options, findEngine);
