/** Maps store errors to exit codes. The store's messages are kept, since they already include advice. */

import { CommandFailure, type FailureCode, messageOf, systemCodeOf } from "../../command/failure.ts";
import { readError, StoreError, type StoreErrorCode, sqliteCorruptError } from "../../storage/errors.ts";
import { foreignOwnerHint } from "../../storage/files/foreign_owner.ts";
import { describeDisk, fullDiskOf } from "../../storage/files/full_disk.ts";
import { isSqliteCorrupt, isSqliteIoError } from "../../storage/indexes/sqlite.ts";
import { openFilesHint } from "../operator/open_files.ts";

/** safety: this key may have signed what the store does not know, or the state contradicts itself. */
const NODE_CODES: Readonly<Record<StoreErrorCode, FailureCode | undefined>> = {
  locked: "environment",
  foreign: "safety",
  lost: "safety",
  rolledBack: "safety",
  counterMissing: "safety",
  corrupt: "safety",
  diverged: "safety",
  unknownVersion: "environment",
  writeFailed: "environment",
  readFailed: "environment",
  stopped: "environment",
  closed: undefined,
  invalidCall: undefined,
};

/** The error that ends a failed start. A bug in our own use of the store is left unchanged, and counts as a crash. */
export function openFailure(cause: unknown, directory: string): unknown {
  const raise = openFilesHint(cause);
  if (raise !== undefined)
    return new CommandFailure("environment", `the data directory ${directory} cannot be opened: ${raise}`, { cause });
  if (!(cause instanceof StoreError)) {
    const full = fullDiskOf(cause);
    const advice =
      full === undefined
        ? (foreignOwnerHint(cause, directory) ?? "check the disk and permissions")
        : `free space on ${describeDisk(full.path ?? directory)}, then start again`;
    return new CommandFailure("environment", `the data directory ${directory} cannot be used (${messageOf(cause)}); ${advice}`, { cause });
  }
  const code = NODE_CODES[cause.code];
  return code === undefined ? cause : new CommandFailure(code, `store ${directory} refused (${cause.code}): ${cause.message}`, { cause });
}

/** The error to halt with after a failed write. The data is not durable, so no effect may follow it. */
export function saveFailure(cause: unknown): unknown {
  const code = cause instanceof StoreError ? NODE_CODES[cause.code] : "environment";
  if (code === undefined) return cause;
  const advice = "nothing more is signed; when the cause is mended, start this validator again on the same data directory";
  return new CommandFailure(code, `the store could not write: ${openFilesHint(cause) ?? messageOf(cause)}; ${advice}`, { cause });
}

/** The error to end with when nothing has handled `error`. A read that the device has failed is no bug of ours, so it does not count as a
 *  crash (V14). The test is by name and code, because the error may have come from another thread. */
export function withReadFailure(error: unknown): unknown {
  const failed = asStoreError(error);
  if (!(failed instanceof Error) || failed.name !== "StoreError" || systemCodeOf(failed) !== "readFailed") return error;
  const advice = "This node needs that read, and stops; start it again on the same data directory.";
  return new CommandFailure("environment", `${failed.message} ${advice}`, { cause: error });
}

/** SQLite's errors of a read become the store's. An error that already has its exit code and its advice stays. */
function asStoreError(error: unknown): unknown {
  if (error instanceof CommandFailure) return error;
  if (isSqliteIoError(error)) return readError("a SQLite file of the data directory", error);
  return isSqliteCorrupt(error) ? sqliteCorruptError(error) : error;
}
