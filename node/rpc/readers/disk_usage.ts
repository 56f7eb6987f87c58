/** Measures the data directory by kind of file, and the free space on its disk. It runs on demand, rarely, and off the main thread. */

import { readdir, stat, statfs } from "node:fs/promises";
import { join } from "node:path";

/** The kinds are the first words of file names in the data directory (storage/FILES.md). */
const KINDS = ["blocks", "operations", "finality", "journal", "snapshots", "index", "history"];

export interface DiskUsage {
  readonly bytes: ReadonlyMap<string, number>;
  /** The free space available to this process. */
  readonly freeBytes: number;
  readonly sizeBytes: number;
}

const REST_MS = 10_000;
/** An archive node has many files, so the pause between scans is at least this multiple of the last scan's duration. */
const REST_PER_LOOK = 100;
const PATIENCE_MS = 1_000;
/** Deep enough to reach the parts of snapshots. */
const FOLDERS_DEEP = 2;

/** The returned function never rejects. It gives the previous result if a new scan takes long, and undefined if the disk cannot be read. */
export function watchDiskUsage(look: () => Promise<DiskUsage>, elapsedMs: () => number): () => Promise<DiskUsage | undefined> {
  let last: DiskUsage | undefined;
  let looking: Promise<void> | undefined;
  let nextMs = Number.NEGATIVE_INFINITY;

  async function lookAgain(): Promise<void> {
    const beganMs = elapsedMs();
    nextMs = Number.POSITIVE_INFINITY;
    last = await look().catch(() => undefined);
    nextMs = elapsedMs() + Math.max(REST_MS, REST_PER_LOOK * (elapsedMs() - beganMs));
  }

  return async () => {
    if (elapsedMs() >= nextMs) {
      looking = new Promise((resolve) => {
        const timer = setTimeout(resolve, PATIENCE_MS);
        void lookAgain().then(() => resolve(clearTimeout(timer)));
      });
    }
    await looking;
    return last;
  };
}

export async function readDiskUsage(directory: string, kindsOfModules: readonly string[]): Promise<DiskUsage> {
  const kinds = [...KINDS, ...kindsOfModules];
  const bytes = new Map<string, number>([...kinds, "other"].map((kind) => [kind, 0]));
  for (const name of await readdir(directory)) {
    const word = /^[a-z]*/.exec(name)?.[0];
    const kind = kinds.find((each) => each === word) ?? "other";
    bytes.set(kind, (bytes.get(kind) ?? 0) + (await bytesAt(join(directory, name), FOLDERS_DEEP)));
  }
  const { bavail, blocks, bsize } = await statfs(directory);
  return { bytes, freeBytes: bavail * bsize, sizeBytes: blocks * bsize };
}

/** Returns 0 for a path that was pruned meanwhile, or that belongs to another user, like `lost+found`. */
async function bytesAt(path: string, foldersDeep: number): Promise<number> {
  const found = await stat(path).catch(() => undefined);
  if (found?.isDirectory() !== true) return found?.size ?? 0;
  let sum = 0;
  for (const name of foldersDeep === 0 ? [] : await readdir(path).catch(() => [])) sum += await bytesAt(join(path, name), foldersDeep - 1);
  return sum;
}
