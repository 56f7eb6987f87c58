/** A small private disk for one directory of one process: an in-memory file system that only this process sees. It disappears however the
 *  process ends, so it is only for validators that are not restarted. */

import { execFileSync, spawnSync } from "node:child_process";
import { closeSync, existsSync, openSync, rmSync, statfsSync, statSync, writeSync } from "node:fs";
import { dirname, join } from "node:path";
import { systemCodeOf } from "../../command/failure.ts";
import type { CommandLine } from "../../command/runtimes.ts";
import { isInNodeNamespace } from "../kernel/addresses.ts";

const MIB = 1_024 * 1_024;
const SMALL_MIB = 64;
const PRIVATE = ["--user", "--map-root-user", "--mount", "sh", "-c"] as const;
const MOUNT = `mkdir -p "$0" && mount -t tmpfs -o size=${SMALL_MIB}m,mode=700 tmpfs "$0" && exec "$@"`;
const TRY_MS_MAX = 5_000;

/** Wraps a command so that such a disk is mounted at `directory`. */
export function onSmallDisk({ command, args, env }: CommandLine, directory: string): CommandLine {
  return { command: "unshare", args: [...PRIVATE, MOUNT, directory, command, ...args], env };
}

/** Tests on `directory` whether users may mount such a disk. Linux allows it unless the administrator has turned it off. */
export function allowsSmallDisks(directory: string): boolean {
  const { command, args } = onSmallDisk({ command: "true", args: [], env: {} }, directory);
  return spawnSync(command, args, { stdio: "ignore", timeout: TRY_MS_MAX }).status === 0;
}

export function isSmallDisk(directory: string): boolean {
  if (!existsSync(directory)) return false;
  // KN1: `chaos --kernel` has mounted a larger one.
  if (statSync(directory).dev !== statSync(dirname(directory)).dev && isInNodeNamespace()) return true;
  const { blocks, bsize } = statfsSync(directory);
  return blocks * bsize <= SMALL_MIB * MIB;
}

const BALLAST = "ballast";
/** Leaves room for what the node writes while `fallocate` starts. */
const WRITTEN_MIB = 8;

/** Leaves no byte free. */
export function fillDisk(directory: string): void {
  const { bavail, bsize } = statfsSync(directory);
  // Reserves most of a larger disk without writing it.
  if (bavail * bsize > SMALL_MIB * MIB)
    execFileSync("fallocate", ["-l", String(bavail * bsize - WRITTEN_MIB * MIB), join(directory, BALLAST)]);
  const file = openSync(join(directory, BALLAST), "a", 0o600);
  try {
    for (const bytes of [MIB, 4_096, 1]) writeUntilFull(file, new Uint8Array(bytes));
  } finally {
    closeSync(file);
  }
}

export function emptyDisk(directory: string): void {
  rmSync(join(directory, BALLAST), { force: true });
}

function writeUntilFull(file: number, bytes: Uint8Array): void {
  try {
    while (writeSync(file, bytes) === bytes.length);
  } catch (error) {
    if (systemCodeOf(error) !== "ENOSPC") throw error;
  }
}
