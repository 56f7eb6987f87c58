/** `sqlite()`: the `database` of an application. Declaring one loads nothing, so a client needs no engine. Nor does an export
 *  (QL12), since the pages are a whole file. */

import { type Database, PAGE_BYTES } from "../types/modules/database.ts";
import { RULES_VERSION } from "./allowed.ts";
import { ENGINE_SHA256, hasEngine, provideEngine } from "./build.ts";
import { connect } from "./connection.ts";
import { migrate } from "./migration.ts";
import { findScriptError } from "./rehearsal.ts";

export interface SqliteOptions {
  /** The most that the file may grow to, from 1 to 4,096 MiB. 1,024 when left out. A node needs up to three times as much memory. */
  readonly mebibytesMax?: number;
  /** The tables that the script and `activate` may delete from, and that the script may drop or rebuild with other values or fewer keys. */
  readonly discards?: readonly string[];
}

const MEBIBYTES_DEFAULT = 1_024;
const MEBIBYTES_MAX = 4_096;

/** `findEngine` provides the engine's file, or throws. */
export function defineDatabase(script: string, options: SqliteOptions, findEngine: () => void): Database {
  const { mebibytesMax = MEBIBYTES_DEFAULT, discards = [], ...unknown } = options;
  if (typeof script !== "string") throw new TypeError('sqlite() takes a script, such as "CREATE TABLE notes (text TEXT)"');
  if (Object.keys(unknown).length > 0)
    throw new TypeError(`sqlite() has the options mebibytesMax and discards, not ${Object.keys(unknown)[0]}`);
  if (!Number.isInteger(mebibytesMax) || mebibytesMax < 1 || mebibytesMax > MEBIBYTES_MAX)
    throw new RangeError(`sqlite(): mebibytesMax must be a whole number from 1 to ${MEBIBYTES_MAX}`);
  if (!Array.isArray(discards) || discards.some((name) => typeof name !== "string"))
    throw new TypeError("sqlite(): discards must be a list of names of tables");
  const load = (): void => (hasEngine() ? undefined : findEngine());
  const database: Database = {
    script,
    discards: [...discards],
    pagesMax: (mebibytesMax * 2 ** 20) / PAGE_BYTES,
    engine: `sqlite ${ENGINE_SHA256} ${RULES_VERSION}`,
    load,
    connect(file, kept) {
      load();
      return connect(file, kept);
    },
    migrate(file, version) {
      load();
      return migrate(file, database, version);
    },
    rehearse(earlier) {
      load();
      return findScriptError(earlier, database);
    },
  };
  return database;
}

/** Gives a browser the engine, which it needs only to prove queries: the URL or the bytes of `@sqlite.org/sqlite-wasm/sqlite3.wasm`.
 *  Rejects if that is another build. Node and Deno find the file by themselves. */
export async function loadSqlite(source: string | URL | Uint8Array): Promise<void> {
  if (source instanceof Uint8Array) return provideEngine(Uint8Array.from(source), "the given file");
  const response = await fetch(source, { signal: AbortSignal.timeout(60_000) });
  if (!response.ok) throw new Error(`${String(source)} could not be loaded: status ${response.status}`);
  provideEngine(new Uint8Array(await response.arrayBuffer()), String(source));
}
