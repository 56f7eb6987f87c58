/** DB6 Copies the directories of ended nodes up to a number of bytes, the most useful files first. It never changes them. */

import {
  chmodSync,
  closeSync,
  copyFileSync,
  type Dirent,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { systemCodeOf } from "../../command/failure.ts";

export interface Source {
  readonly path: string;
  /** Its name among the kept files. */
  readonly name: string;
  /** Files of the trace and stores that come before all others of these kinds, in this order. Their paths are relative to `path`. */
  readonly first?: readonly string[];
}

/** A file, or a store with all its files. */
interface Item extends Source {
  readonly kind: (typeof KINDS)[number];
  readonly bytes: number;
  readonly changedMs: number;
}

export const MIB = 1_048_576;

/** In the order in which they are copied. */
const KINDS = ["other", "log", "first", "trace", "store"] as const;
const LOG_BYTES_MAX = 8 * MIB;

/** Returns what it has left out, in words. */
export function copyWithin(sources: readonly Source[], target: string, bytesMax: number): readonly string[] {
  const first = sources.flatMap(({ name, first = [] }) => first.map((each) => join(name, each)));
  const items = sources.flatMap(itemsOf).map((item): Item => (first.includes(item.name) ? { ...item, kind: "first" } : item));
  items.sort(
    (left, right) =>
      KINDS.indexOf(left.kind) - KINDS.indexOf(right.kind) ||
      first.indexOf(left.name) - first.indexOf(right.name) ||
      right.changedMs - left.changedMs,
  );
  const leftOut: string[] = [];
  let left = bytesMax;
  for (const item of items) {
    const bytes = item.kind === "log" ? Math.min(item.bytes, LOG_BYTES_MAX, Math.max(0, left)) : item.bytes;
    if (bytes > left) {
      leftOut.push(`${item.name} (${describeBytes(bytes)}), beyond the limit for one run`);
      continue;
    }
    left -= bytes;
    if (bytes < item.bytes) leftOut.push(`the first ${describeBytes(item.bytes - bytes)} of ${item.name}`);
    if (bytes < item.bytes) copyEnd(item, join(target, item.name), bytes);
    else copy(item.path, join(target, item.name));
  }
  return leftOut;
}

/** Another command may remove the directory meanwhile. */
export function bytesBelow(path: string): number {
  const sizeOf = (file: string): number => lstatSync(file, { throwIfNoEntry: false })?.size ?? 0;
  return entriesOf(path).reduce((sum, entry) => sum + (entry.isDirectory() ? bytesBelow : sizeOf)(join(path, entry.name)), 0);
}

export const describeBytes = (bytes: number): string =>
  bytes < MIB ? `${Math.ceil(bytes / 1_024)} KiB` : `${(bytes / MIB).toFixed(1)} MiB`;

function itemsOf(source: Source): readonly Item[] {
  return entriesOf(source.path).flatMap((entry): readonly Item[] => {
    const own = { path: join(source.path, entry.name), name: join(source.name, entry.name) };
    if (entry.isDirectory())
      return entry.name === "data" ? [{ ...own, kind: "store", bytes: bytesBelow(own.path), changedMs: 0 }] : itemsOf(own);
    const { size: bytes, mtimeMs: changedMs } = lstatSync(own.path);
    const kind = basename(source.path) === "facts" ? "trace" : /(^|\.)log$/.test(entry.name) ? "log" : "other";
    return [{ ...own, kind, bytes, changedMs }];
  });
}

/** Files and directories, without sockets and links. None if `path` is gone. */
function entriesOf(path: string): readonly Dirent[] {
  try {
    return readdirSync(path, { withFileTypes: true }).filter((entry) => entry.isFile() || entry.isDirectory());
  } catch (error) {
    if (systemCodeOf(error) === "ENOENT") return [];
    throw error;
  }
}

function copy(from: string, to: string): void {
  const isDirectory = lstatSync(from).isDirectory();
  mkdirSync(isDirectory ? to : dirname(to), { recursive: true, mode: 0o700 });
  if (isDirectory) {
    for (const { name } of entriesOf(from)) copy(join(from, name), join(to, name));
    return;
  }
  copyFileSync(from, to);
  chmodSync(to, 0o600);
}

function copyEnd(item: Item, to: string, bytes: number): void {
  const end = new Uint8Array(bytes);
  const file = openSync(item.path, "r");
  try {
    if (bytes > 0) readSync(file, end, 0, bytes, item.bytes - bytes);
  } finally {
    closeSync(file);
  }
  mkdirSync(dirname(to), { recursive: true, mode: 0o700 });
  writeFileSync(to, end, { mode: 0o600 });
}
