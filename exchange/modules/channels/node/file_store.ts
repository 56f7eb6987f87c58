/** CH3: a store of channels in an SQLite file. Several processes may use it at once. Writes that come together share one sync. */

import { closeSync, fsyncSync, openSync } from "node:fs";
import { dirname } from "node:path";
import process from "node:process";
import { DatabaseSync } from "node:sqlite";
import { setImmediate } from "node:timers";
import { requireSupportedRuntime } from "../../../../command/versions.ts";

type Value = string | undefined;

/** A `ChannelStore` in a file. */
export interface FileChannelStore {
  get(key: string): Promise<string | undefined>;
  swap(key: string, change: { readonly previous: string | undefined; readonly next: string | undefined }): Promise<boolean>;
  keys(prefix: string): Promise<readonly string[]>;
  close(): void;
}

interface Write {
  readonly key: string;
  readonly previous: Value;
  readonly next: Value;
  readonly resolve: (isSwapped: boolean) => void;
  readonly reject: (error: unknown) => void;
}

/** "SLCH". */
const APPLICATION_ID = 0x534c_4348;
const LOCK_MS_MAX = 10_000;

/** Opens the file of a party's or a tower's channels, or creates it for its owner alone, since it holds session keys. Throws if it is
 *  another kind of file, which stays as it is. */
export function openChannelStore(file: string): FileChannelStore {
  const database = openDatabase(file);
  const select = database.prepare("SELECT value FROM records WHERE key = ?");
  const range = database.prepare("SELECT key FROM records WHERE key >= ?1 AND key < ?1 || '~'");
  const put = database.prepare("INSERT INTO records VALUES (?1, ?2) ON CONFLICT (key) DO UPDATE SET value = ?2");
  const remove = database.prepare("DELETE FROM records WHERE key = ?");
  const get = (key: string): Value => select.get(key)?.value as Value;
  const queued: Write[] = [];

  function apply({ key, previous, next }: Write): boolean {
    if (get(key) !== previous) return false;
    if (next === undefined) remove.run(key);
    else put.run(key, next);
    return true;
  }

  function commit(): void {
    const writes = queued.splice(0);
    try {
      database.exec("BEGIN IMMEDIATE");
      const results = writes.map(apply);
      database.exec("COMMIT");
      for (const [at, { resolve }] of writes.entries()) resolve(results[at] === true);
    } catch (error) {
      for (const { reject } of writes) reject(error);
      if (database.isOpen && database.isTransaction) database.exec("ROLLBACK");
    }
  }

  return {
    get: (key) => Promise.resolve(key).then(get),
    keys: (prefix) => Promise.resolve().then(() => range.all(prefix).map(({ key }) => key as string)),
    swap: (key, change) => new Promise((resolve, reject) => queued.push({ key, ...change, resolve, reject }) === 1 && setImmediate(commit)),
    close: () => database.close(),
  };
}

function openDatabase(file: string): DatabaseSync {
  requireSupportedRuntime();
  // Closing a descriptor would drop the locks that this process holds on the file, so only a new file is opened here.
  try {
    closeSync(openSync(file, "wx", 0o600));
  } catch (error) {
    if (!(error instanceof Error && "code" in error && error.code === "EEXIST")) throw error;
  }
  const database = new DatabaseSync(file);
  try {
    database.exec(`PRAGMA busy_timeout = ${LOCK_MS_MAX}`);
    const found = database
      .prepare("SELECT application_id AS id, (SELECT count(*) FROM sqlite_schema) AS tables FROM pragma_application_id")
      .get();
    if (found?.id !== APPLICATION_ID && found?.tables !== 0) throw new Error("it is a database of something else");
    // This commit also syncs what a process has written just before it was killed.
    database.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; BEGIN IMMEDIATE;
      PRAGMA application_id = ${APPLICATION_ID};
      CREATE TABLE IF NOT EXISTS records (key TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT; COMMIT`);
    if (process.platform !== "win32") syncDirectory(dirname(file));
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

function syncDirectory(path: string): void {
  const descriptor = openSync(path, "r");
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
