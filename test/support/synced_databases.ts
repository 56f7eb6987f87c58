/** What a power cut leaves of this thread's SQLite files, at worst: each as it was after its last commit with `synchronous = FULL`.
 *  `chaos --kernel --scenario power_cut` shows the same on a real file system. */

import fs, { copyFileSync, mkdirSync, statSync } from "node:fs";
import { basename, join } from "node:path";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import type { Test } from "tap";

const FULL = 2;

/** Copies each synced state to `directory`. Returns the names of the files, one for each sync. */
export function keepSyncedDatabases(t: Test, directory: string): readonly string[] {
  const { exec } = DatabaseSync.prototype;
  const synced: string[] = [];
  mkdirSync(directory, { recursive: true });
  DatabaseSync.prototype.exec = function (this: DatabaseSync, sql) {
    const file = this.location();
    const logBytes = () => statSync(`${file}-wal`, { throwIfNoEntry: false })?.size;
    const [before, isFull] = [logBytes(), this.prepare("PRAGMA synchronous").get()?.synchronous === FULL];
    exec.call(this, sql);
    if (!isFull || before === undefined || logBytes() === before) return;
    synced.push(basename(file));
    for (const end of ["", "-wal"]) copyFileSync(`${file}${end}`, join(directory, `${basename(file)}${end}`));
  };
  t.teardown(() => {
    DatabaseSync.prototype.exec = exec;
  });
  return synced;
}

/** The error of a full disk, as SQLite gives it. */
export const sqliteFull = (): Error => Object.assign(new Error("database or disk is full"), { code: "ERR_SQLITE_ERROR", errcode: 13 });

/** The error of a failing disk, and of a full quota, as SQLite gives it. */
export const sqliteIoError = (): Error => Object.assign(new Error("disk I/O error"), { code: "ERR_SQLITE_ERROR", errcode: 778 });

/** The error of a damaged file, and of a read that fails with EIO while a statement runs, as SQLite gives it. */
export const sqliteCorrupt = (): Error =>
  Object.assign(new Error("database disk image is malformed"), { code: "ERR_SQLITE_ERROR", errcode: 11 });

/** While `isFull`, a test for free space meets a full quota. */
export function fillQuota(t: Test, isFull: () => boolean): void {
  const { writeFileSync } = fs;
  fs.writeFileSync = (path, ...rest) => {
    if (isFull()) throw Object.assign(new Error("quota exceeded"), { code: "EDQUOT", path });
    writeFileSync(path, ...rest);
  };
  t.teardown(() => {
    fs.writeFileSync = writeFileSync;
  });
}

/** While `failure` returns an error for a file's name, that file's commits throw it. */
export function failCommits(t: Test, failure: (name: string) => Error | undefined): void {
  const { exec } = DatabaseSync.prototype;
  DatabaseSync.prototype.exec = function (this: DatabaseSync, sql) {
    const error = sql === "COMMIT" ? failure(basename(this.location() ?? "")) : undefined;
    if (error !== undefined) throw error;
    exec.call(this, sql);
  };
  t.teardown(() => {
    DatabaseSync.prototype.exec = exec;
  });
}
