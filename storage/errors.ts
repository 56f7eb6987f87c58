/** The only error that storage throws. `code` is for programs. The message tells the operator what happened, who has to act, and what to
 *  do next. */

import type { OperationEntry } from "../engine/replica/interface.ts";
import { describeDisk, fullDiskOf } from "./files/full_disk.ts";

/** locked: another process has the store open. foreign: it belongs to another chain or key. lost: a validator signed
 *  with this key, and its journal is gone. rolledBack: the journal is older than what was acknowledged. counterMissing:
 *  nothing proves that the journal is the newest. corrupt: damaged beyond a torn tail. unknownVersion: written by another
 *  release. writeFailed, readFailed: the disk refused. stopped: refused because an earlier write failed. closed: after `close`.
 *  diverged: executing a block again gave another result. invalidCall: the caller broke the contract of `Store`. */
export type StoreErrorCode =
  | "locked"
  | "foreign"
  | "lost"
  | "rolledBack"
  | "counterMissing"
  | "corrupt"
  | "unknownVersion"
  | "writeFailed"
  | "readFailed"
  | "stopped"
  | "closed"
  | "diverged"
  | "invalidCall";

export class StoreError extends Error {
  override readonly name = "StoreError";
  readonly code: StoreErrorCode;

  constructor(details: { readonly code: StoreErrorCode; readonly message: string; readonly cause?: unknown }) {
    super(details.message, { cause: details.cause });
    this.code = details.code;
  }
}

/** The error for an intact store of another format. docs/reference/formats.md lists the formats and the releases that write them. */
export function storeFormatError(format: { readonly found: number; readonly read: readonly number[] }): StoreError {
  const { found } = format;
  const isLater = found > Math.max(...format.read);
  const message =
    `The store is of format ${found}, made by ${isLater ? "a later" : "an earlier"} release, and this release reads formats ${format.read.slice(0, -1).join(", ")} and ${format.read.at(-1)}. Nothing was changed. ` +
    `It is the operator's move: start the release that made it${isLater ? "" : ', or migrate it as "Upgrading to a new release" in the manual says'}.`;
  return new StoreError({ code: "unknownVersion", message });
}

const DISK_ERRORS_PAGE = '"Disk errors" in the manual has the steps';

/** The error for a failed write. `what` is a sentence that describes the write. Only the node knows whether it needs a restart. */
export function writeError(what: string, cause: unknown): StoreError {
  const code = cause instanceof Error && "code" in cause ? String(cause.code) : "unknown";
  const full = fullDiskOf(cause);
  const file = cause instanceof Error && "path" in cause ? ` for ${String(cause.path)}` : "";
  const advice =
    full === undefined
      ? `check the disk and its mount (${DISK_ERRORS_PAGE})`
      : `free space on ${full.path === undefined ? "the disk of the data directory" : describeDisk(full.path)}`;
  const reason = cause instanceof Error ? cause.message : String(cause);
  return new StoreError({
    code: "writeFailed",
    message: `${what} The system said: ${reason} (${code})${file}. It is the operator's move: ${advice}. Every acknowledged save is kept.`,
    cause,
  });
}

/** The error when the device cannot read `what`, a file or a database. It says nothing about the content, so nothing is repaired (V14). */
export function readError(what: string, cause: unknown): StoreError {
  const reason = cause instanceof Error ? cause.message : String(cause);
  const message =
    `The disk could not read ${what}. The system said: ${reason}. Nothing was changed. ` +
    `It is the operator's move: check the disk and its mount (${DISK_ERRORS_PAGE}).`;
  return new StoreError({ code: "readFailed", message, cause });
}

/** The error when a statement on an open database reports damage. SQLite names no file, and reports a failed read in the same way (V14). */
export function sqliteCorruptError(cause: unknown): StoreError {
  const reason = cause instanceof Error ? cause.message : String(cause);
  const message =
    `A SQLite file of the data directory is damaged or unreadable. SQLite said: ${reason}. ` +
    `It is the operator's move: check the disk and its mount (${DISK_ERRORS_PAGE}).`;
  return new StoreError({ code: "readFailed", message, cause });
}

/** The hint for an unusable store. Following it needs neither a backup nor new keys. */
export const BEGIN_AGAIN =
  "move the data directory away, and restore a backup in its place (`sealstone store restore`) or leave it empty: the node loads the rest from its peers. " +
  "A validator then starts once with --resume-signing, when no other process has its key; on a chain with members it also needs `sealstone validator rotate`. " +
  '"Restoring a node" in the manual has the steps.';

/** Damage that is more than a torn tail. `what` is one sentence naming the file and the fault. */
export function corruptError(what: string, cause?: unknown): StoreError {
  const message = `${what} This is damage that a crash cannot cause, so the store refuses to open. It is the operator's move: check the disk, then ${BEGIN_AGAIN}`;
  return new StoreError({ code: "corrupt", message, cause });
}

/** The error for damage found while reading old history. Nothing new depends on that data, so the store keeps running. `next` names the
 *  following segment, if any: a backup that has it also has this segment complete. */
export function unreadableError({ name, next }: { readonly name: string; readonly next: string | undefined }, fault: string): StoreError {
  const putBack =
    next === undefined
      ? "The file is still written to, so no copy can replace it: stop the node,"
      : `If a backup of this very directory has both ${name} and ${next}, stop the node, put ${name} back from it, and start it again; files of other nodes do not fit. Otherwise stop the node,`;
  const message =
    `${name}: ${fault}. This part of the history cannot be shown or served, and pruning may stop at it; everything newer is unharmed. A running node goes on, but a start that needs this part fails. ` +
    `It is the operator's move: check the disk. ${putBack} ${BEGIN_AGAIN}`;
  return new StoreError({ code: "corrupt", message });
}

/** The error when the device cannot read the only snapshot from which the state could be rebuilt. */
export function unreadableSnapshotError(snapshot: {
  readonly directory: string;
  readonly height: number;
  readonly reason: string;
}): StoreError {
  const message =
    `Of the snapshot of height ${snapshot.height} in ${snapshot.directory}, ${snapshot.reason}. The history is pruned and no other snapshot serves, so the store does not open. ` +
    `Nothing was removed. It is the operator's move: check the disk and its mount, and try again. If the error stays, ${BEGIN_AGAIN}`;
  return new StoreError({ code: "readFailed", message });
}

/** A format that this release does not know (failure 3: never read with permissive defaults). */
export function versionError(what: string): StoreError {
  const message =
    `${what} was written in a format that this release does not know. Nothing was changed. ` +
    "It is the operator's move: start the release that wrote it, or run that release's migration first.";
  return new StoreError({ code: "unknownVersion", message });
}

export function invalidCall(what: string): StoreError {
  return new StoreError({
    code: "invalidCall",
    message: `${what} Nothing was written. This is a bug in the caller; stop the node and report it.`,
  });
}

/** The error for calls after a failed write. */
export function stoppedError(cause: unknown): StoreError {
  const reason = cause instanceof Error ? cause.message : String(cause);
  const message = `The store has stopped after an earlier failure and takes nothing more (${reason}). Restart the node once the cause is removed.`;
  return new StoreError({ code: "stopped", message, cause });
}

/** The error when executing a final block again gives a different result. */
export function divergedError(again: OperationEntry, logged: OperationEntry): StoreError {
  const message =
    `Executing block ${again.height} again gave state root ${again.stateRoot}, and ${logged.stateRoot} was logged before (or the receipts or openings differ). ` +
    "The node must not go on signing. It is the operator's move: keep the data directory for analysis and report it; " +
    "a release or machine that computes differently is the likely cause.";
  return new StoreError({ code: "diverged", message });
}
