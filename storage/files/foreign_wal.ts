/** Protects a replica's SQLite database that was replaced by a copy. */

import { closeSync, existsSync, openSync, readSync, rmSync } from "node:fs";

/** SQLite's header has the file's write version here, which is 2 in WAL mode. */
const VERSION_OFFSET = 18;
const WAL_VERSION = 2;

/** Call it before SQLite opens `file`. After a crash, the `-wal` and `-shm` files of a replaced database remain, and SQLite would apply
 *  them to the copy and so damage it. A copy by `VACUUM INTO` is not in WAL mode, so this removes them beside such a file. Returns `file`. */
export function withoutForeignWal(file: string): string {
  if (!existsSync(file) || !existsSync(`${file}-wal`)) return file;
  const version = new Uint8Array(1);
  const descriptor = openSync(file, "r");
  try {
    readSync(descriptor, version, 0, 1, VERSION_OFFSET);
  } finally {
    closeSync(descriptor);
  }
  if (version[0] !== WAL_VERSION) for (const suffix of ["-shm", "-wal"]) rmSync(file + suffix, { force: true });
  return file;
}
