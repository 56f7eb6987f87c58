/** What all SQLite databases of a store share: their settings, how they become durable, and how their errors are told apart on Node and Deno. */

import type { DatabaseSync } from "node:sqlite";

/** WAL with NORMAL: a killed process loses nothing, and a power cut loses recent rows and never the structure. On macOS that holds only with
 *  `fullfsync`, because a plain fsync does not flush the drive there; other systems ignore it. */
export function sqliteSettings(cacheKiB: number): string {
  return `PRAGMA fullfsync = ON; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA cache_size = -${cacheKiB}`;
}

/** Makes all earlier commits durable, with one sync of the write-ahead log. A checkpoint would not do: it skips the sync while a reader,
 *  such as a backup, holds it up. SQLite syncs only a commit that writes a page, and setting `user_version` always does. */
export function syncDatabase(database: DatabaseSync): void {
  const version = Number(database.prepare("PRAGMA user_version").get()?.user_version);
  database.exec("PRAGMA synchronous = FULL");
  try {
    database.exec(`PRAGMA user_version = ${version}`);
  } finally {
    database.exec("PRAGMA synchronous = NORMAL");
  }
}

/** Copies the write-ahead log into the database file, syncs that, and empties the log. False if a reader holds that up. */
export function rewriteLog(database: DatabaseSync): boolean {
  return database.prepare("PRAGMA wal_checkpoint(TRUNCATE)").get()?.busy === 0;
}

/** SQLite reports ENOSPC with this code. For a full quota see `withDiskCause`. */
export function isSqliteFull(error: unknown): boolean {
  return hasResult(error, RESULTS.full);
}

export function isSqliteIoError(error: unknown): boolean {
  return hasResult(error, RESULTS.io);
}

/** True when a file could not be opened or written, as for a lack of permission. */
export function isSqliteDenied(error: unknown): boolean {
  return hasResult(error, RESULTS.cannotOpen) || hasResult(error, RESULTS.readOnly);
}

/** True when the error, or its cause, says that a database is damaged. A read that fails with EIO during a statement gives the same error. */
export function isSqliteCorrupt(error: unknown): boolean {
  return hasResult(error, CORRUPT) || (error instanceof Error && isSqliteCorrupt(error.cause));
}

/** True when the disk, a limit or another process is at fault, so that the error, or its cause, says nothing about the database's content. */
export function isSqliteUnavailable(error: unknown): boolean {
  return Object.values(RESULTS).some((result) => hasResult(error, result)) || (error instanceof Error && isSqliteUnavailable(error.cause));
}

/** Primary result codes with SQLite's own text, which is all that Deno gives for an error of `exec`. */
const RESULTS = {
  busy: { code: 5, text: "database is locked" },
  readOnly: { code: 8, text: "attempt to write a readonly database" },
  io: { code: 10, text: "disk I/O error" },
  full: { code: 13, text: "database or disk is full" },
  cannotOpen: { code: 14, text: "unable to open database file" },
} as const;
const CORRUPT = { code: 11, text: "database disk image is malformed" } as const;

function hasResult(error: unknown, { code, text }: { readonly code: number; readonly text: string }): boolean {
  if (!(error instanceof Error)) return false;
  // An extended result code has the primary one in its lowest byte.
  return "errcode" in error && typeof error.errcode === "number" ? (error.errcode & 0xff) === code : error.message.startsWith(text);
}
