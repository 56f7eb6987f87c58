/** No room on a disk: how the system says it, and which disk it is, in words for an operator. */

import fs from "node:fs";
import { constants } from "node:os";
import { dirname } from "node:path";
import { isSqliteFull } from "../indexes/sqlite.ts";

/** ENOSPC: the disk. EDQUOT: a quota on it. EFBIG: a limit on the size of files, which room does not lift. */
const FULL_CODES = ["ENOSPC", "EDQUOT", "EFBIG"] as const;

export interface FullDisk {
  /** The file that found no room; undefined when the system did not say. */
  readonly path: string | undefined;
  /** Will it go on once there is room? */
  readonly isWorthWaiting: boolean;
}

/** Was it for want of room that this failed, whatever it is wrapped in? */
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

/** "the disk mounted at /data (0 MiB of 8 MiB free)"; as much of it as can be found out. */
export function describeDisk(path: string): string {
  try {
    const { mount, existing } = mountOf(path);
    const { bavail, blocks, bsize } = fs.statfsSync(existing);
    const mib = (count: number): string => `${Math.floor((count * bsize) / 2 ** 20)} MiB`;
    return `the disk mounted at ${mount} (${mib(bavail)} of ${mib(blocks)} free)`;
  } catch {
    // Not a real path, or it cannot be asked now: its name has to do.
    return `the disk of ${path}`;
  }
}

type SystemError = Error & { readonly code?: unknown; readonly errno?: unknown; readonly path?: unknown };

/** Neither runtime has a name for EDQUOT. Node gives its negated number; some calls of Deno give it only in the message, as they do for EFBIG. */
function fullCodeOf({ code, errno, message }: SystemError): (typeof FULL_CODES)[number] | undefined {
  const number = typeof errno === "number" ? Math.abs(errno) : Number(/\(os error (\d+)\)/.exec(message)?.[1]);
  return FULL_CODES.find((name) => name === code || constants.errno[name] === number);
}

/** The uppermost directory on the same device, and the nearest that exists. */
function mountOf(path: string): { readonly mount: string; readonly existing: string } {
  let existing = path;
  while (!fs.existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing);
  const { dev } = fs.statSync(existing);
  let mount = fs.statSync(existing).isDirectory() ? existing : dirname(existing);
  while (dirname(mount) !== mount && fs.statSync(dirname(mount)).dev === dev) mount = dirname(mount);
  return { mount, existing };
}
