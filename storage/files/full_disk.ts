/** Recognizes out-of-space errors, and describes the affected disk for the operator. */

import fs from "node:fs";
import { constants } from "node:os";
import { dirname } from "node:path";
import { isSqliteFull, isSqliteUnavailable } from "../indexes/sqlite.ts";

/** ENOSPC: the disk is full. EDQUOT: a quota is exhausted. EFBIG: a file size limit is reached, which free space does not fix. */
const FULL_CODES = ["ENOSPC", "EDQUOT", "EFBIG"] as const;

export interface FullDisk {
  /** The file whose write failed; undefined if the system did not name it. */
  readonly path: string | undefined;
  /** Whether freeing space would let the node continue. */
  readonly isWorthWaiting: boolean;
}

/** Finds an out-of-space error anywhere in the chain of causes. */
export function fullDiskOf(error: unknown): FullDisk | undefined {
  let innermost: FullDisk | undefined;
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    const { path } = cause as SystemError;
    const code = fullCodeOf(cause);
    if (code === undefined && !isSqliteFull(cause)) continue;
    // A wrapper may repeat the message of its cause, and only the cause knows the file.
    innermost = { path: typeof path === "string" ? path : innermost?.path, isWorthWaiting: code !== "EFBIG" };
  }
  return innermost;
}

/** A node with less free space waits. */
export const FREE_SPACE_MIB_MIN = 4;
/** Written to test for free space, so that quotas and reserved blocks count too. */
export const PROBE_FILE = "room.tmp";

/** I9, HK5: SQLite reports a full quota as an I/O error, or as a file that it cannot open. If a write of our own to the directory finds no
 *  space either, this returns an error with that cause. Otherwise it returns `error`. */
export function withDiskCause(error: unknown, directory: string): unknown {
  if (!(error instanceof Error) || !isSqliteUnavailable(error) || fullDiskOf(error) !== undefined) return error;
  const path = `${directory}/${PROBE_FILE}`;
  try {
    try {
      fs.writeFileSync(path, new Uint8Array(FREE_SPACE_MIB_MIN * 2 ** 20), { mode: 0o600, flush: true });
    } finally {
      fs.rmSync(path, { force: true });
    }
  } catch (cause) {
    if (fullDiskOf(cause)?.isWorthWaiting === true) return new Error(`${error.message}, and the disk or a quota is full`, { cause });
  }
  return error;
}

/** Returns "the disk mounted at /data (0 MiB of 8 MiB free)", or as much of that as can be determined. */
export function describeDisk(path: string): string {
  try {
    const { mount, existing } = mountOf(path);
    const { bavail, blocks, bsize } = fs.statfsSync(existing);
    const mib = (count: number): string => `${Math.floor((count * bsize) / 2 ** 20)} MiB`;
    return `the disk mounted at ${mount} (${mib(bavail)} of ${mib(blocks)} free)`;
  } catch {
    // The path is not real, or cannot be queried now, so only its name is given.
    return `the disk of ${path}`;
  }
}

type SystemError = Error & { readonly code?: unknown; readonly errno?: unknown; readonly path?: unknown };

/** Neither runtime has a name for EDQUOT. Node gives its negated number; some calls of Deno give it only in the message, as they do for EFBIG. */
function fullCodeOf({ code, errno, message }: SystemError): (typeof FULL_CODES)[number] | undefined {
  const number = typeof errno === "number" ? Math.abs(errno) : Number(/\(os error (\d+)\)/.exec(message)?.[1]);
  return FULL_CODES.find((name) => name === code || constants.errno[name] === number);
}

/** Returns the topmost directory on the same device, and the nearest existing ancestor. */
function mountOf(path: string): { readonly mount: string; readonly existing: string } {
  let existing = path;
  while (!fs.existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing);
  const { dev } = fs.statSync(existing);
  let mount = fs.statSync(existing).isDirectory() ? existing : dirname(existing);
  while (dirname(mount) !== mount && fs.statSync(dirname(mount)).dev === dev) mount = dirname(mount);
  return { mount, existing };
}
