/** How much the data directory holds, by kind of file, and how much room its disk has. Looked up when somebody asks, off the main thread and seldom. */

import { readdir, stat, statfs } from "node:fs/promises";
import { join } from "node:path";

/** By the first word of a name in the data directory (storage/FILES.md). */
const KINDS = ["blocks", "operations", "finality", "journal", "snapshots", "index", "history"];

export interface DiskUsage {
  readonly bytes: ReadonlyMap<string, number>;
  /** What this process may still write. */
  readonly freeBytes: number;
  readonly sizeBytes: number;
}

const REST_MS = 10_000;
/** An archive has many files: the rest is at least so many times as long as the last look. */
const REST_PER_LOOK = 100;
const PATIENCE_MS = 1_000;
/** As deep as the parts of snapshots lie. */
const FOLDERS_DEEP = 2;

/** The function never rejects. It answers with the last look where a new one takes long, and with undefined where the disk could not be read. */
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

/** 0 for what was pruned meanwhile, or is somebody else's, as `lost+found` is. */
async function bytesAt(path: string, foldersDeep: number): Promise<number> {
  const found = await stat(path).catch(() => undefined);
  if (found?.isDirectory() !== true) return found?.size ?? 0;
  let sum = 0;
  for (const name of foldersDeep === 0 ? [] : await readdir(path).catch(() => [])) sum += await bytesAt(join(path, name), foldersDeep - 1);
  return sum;
}
