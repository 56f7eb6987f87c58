/** Decides whether an error shows that a SQLite file is unusable, so that its owner may replace it. SQLite also reports a read that fails
 *  with EIO during a statement as damage, so that report alone proves nothing (I9, V14). */

import { DatabaseSync } from "node:sqlite";
import { fullDiskOf } from "../files/full_disk.ts";
import { isIoError, withReadErrors } from "../files/io_errors.ts";
import { createRealFiles } from "../files/real_files.ts";
import { isSqliteCorrupt, isSqliteUnavailable } from "./sqlite.ts";

/** Both are undefined if the file is intact, and was not accepted. */
export interface Opening<Opened> {
  readonly opened?: Opened | undefined;
  /** An error of the content, such as damage or a missing table. */
  readonly contentError?: Error;
}

/** Opens `file` for `accept`, which may be called twice. The connection stays open only if that returns something. Throws if the file
 *  cannot be used now. */
export function openDatabase<Opened>(file: string, accept: (database: DatabaseSync) => Opened | undefined): Opening<Opened> {
  function attempt(): Opened | undefined {
    const database = new DatabaseSync(file);
    let opened: Opened | undefined;
    try {
      opened = accept(database);
      return opened;
    } finally {
      if (opened === undefined) database.close();
    }
  }
  return confirmDamage(file, { attempt });
}

/** Runs `attempt`. If SQLite reports damage, this reads the file, which throws StoreError "readFailed" while the device fails, and runs
 *  `attempt` once more, because real damage recurs. `close` must end a connection that a failed attempt has left open: closing any
 *  descriptor of a file drops the process's locks on it. */
export function confirmDamage<Opened>(
  file: string,
  { attempt, close }: { readonly attempt: () => Opened | undefined; readonly close?: () => void },
): Opening<Opened> {
  const first = tryOpening(attempt);
  if (!isSqliteCorrupt(first.contentError)) return first;
  close?.();
  for (const path of [file, `${file}-wal`]) readThrough(path);
  return tryOpening(attempt);
}

function tryOpening<Opened>(attempt: () => Opened | undefined): Opening<Opened> {
  try {
    return { opened: attempt() };
  } catch (error) {
    if (!(error instanceof Error) || fullDiskOf(error) !== undefined || isSqliteUnavailable(error) || isIoError(error)) throw error;
    return { contentError: error };
  }
}

const READ_BYTES = 2 ** 20;

function readThrough(path: string): void {
  const files = withReadErrors(createRealFiles());
  let position = 0;
  while (files.readRange(path, { position, length: READ_BYTES }).length === READ_BYTES) position += READ_BYTES;
}
