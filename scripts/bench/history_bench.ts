/** The cost of history: the time to open a store with few and with many heights, and its disk use during pruning (E33). It measures the
 *  store alone, with the limits of real nodes, in CPU time. Run: node scripts/bench/history_bench.ts [heights] [seconds of load] */

import fs from "node:fs";
import path from "node:path";
import process from "node:process";
import { setImmediate } from "node:timers/promises";
import { HEIGHT_DISTANCES } from "../../node/limits.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { Store } from "../../storage/interface.ts";
import { STORE_LIMITS } from "../../storage/limits.ts";
import { type ChainId, Height, type StateRoot } from "../../types/ids.ts";
import { inDirectory, medianOf } from "./harness.ts";
import { blockSave, EMPTY, finalitySave, hashOf } from "./storage_bench.ts";

const FEW = 10_000;
const HEIGHTS_PER_SAVE = 200;
const OPENINGS = 9;
/** 2,304 transactions a second, the most that four validators accept on two cores. */
const LOAD = { heightsPerSecond: 16, transactions: 144 } as const;
const WINDOW_BYTES = 1e9;

export async function benchHistory({ heights, loadSeconds }: { readonly heights: number; readonly loadSeconds: number }) {
  return {
    openMs: await inDirectory(async (directory) => ({
      fewHeights: await openingAt(FEW, directory),
      manyHeights: await openingAt(heights, directory),
    })),
    pruning: await inDirectory((directory) => pruneUnderLoad(loadSeconds, directory)),
  };
}

/** A save here has many heights, and a node syncs its logs every hundred or so. */
const open = (directory: string, heightsPerSave: number): Promise<Store> =>
  openFileStore({
    directory,
    identity: { chainId: hashOf<ChainId>(1, 0), validatorKey: "bench" },
    limits: { framesPerLazySync: Math.ceil(STORE_LIMITS.framesPerLazySync / (2 * heightsPerSave)) },
  });

/** Opening reads the whole journal, which fills and restarts every few thousand heights. */
function isJournalNearlyFull(directory: string): boolean {
  const journals = fs.readdirSync(directory).filter((name) => name.startsWith("journal-"));
  return journals.some((name) => fs.statSync(path.join(directory, name)).size > 0.97 * STORE_LIMITS.journalBytesMax);
}

async function grow(store: Store, { heights, transactions }: { readonly heights: number; readonly transactions: number }): Promise<void> {
  const saved = Array.from({ length: heights }, (_, index) => store.finalHeight + 1 + index);
  const final = saved.map((height) => finalitySave(height, transactions));
  await store.save({
    ...EMPTY,
    blocks: saved.flatMap((height) => blockSave(height, transactions).blocks),
    finality: final.flatMap(({ finality }) => finality),
    operations: final.flatMap(({ operations }) => operations),
  });
  // The index is written between saves.
  await setImmediate();
}

async function timed<Result>(work: () => Promise<Result>): Promise<{ readonly result: Result; readonly ms: number }> {
  const before = process.cpuUsage();
  const result = await work();
  const { user, system } = process.cpuUsage(before);
  return { result, ms: (user + system) / 1_000 };
}

/** The median opening time in the worst case: at the first height from this one at which the journal is nearly full. */
async function openingAt(height: number, directory: string): Promise<number> {
  const store = await open(directory, HEIGHTS_PER_SAVE);
  while (store.finalHeight < height || !isJournalNearlyFull(directory)) await grow(store, { heights: HEIGHTS_PER_SAVE, transactions: 1 });
  await store.close();
  const timesMs: number[] = [];
  while (timesMs.length < OPENINGS) {
    const { result, ms } = await timed(() => open(directory, HEIGHTS_PER_SAVE));
    timesMs.push(ms);
    await result.close();
  }
  return medianOf(timesMs);
}

/** Writes this many seconds of load as fast as possible, with one pruning step for each. Sizes count from the first step. */
async function pruneUnderLoad(seconds: number, directory: string) {
  const store = await open(directory, LOAD.heightsPerSecond);
  const stepsMs: number[] = [];
  const sizesMB: number[] = [];
  const nothing = { manifest: Uint8Array.of(0), chunks: [], names: [], keygen: Uint8Array.of(0) };
  for (let second = 0; second < seconds; second++) {
    await grow(store, { heights: LOAD.heightsPerSecond, transactions: LOAD.transactions });
    const height = Height.of(store.finalHeight);
    if (height % HEIGHT_DISTANCES.snapshotBlocks === 0)
      await store.saveSnapshot({ ...nothing, height, root: hashOf<StateRoot>(height, 2) });
    const { result, ms } = await timed(() => store.prune(WINDOW_BYTES));
    if (result !== undefined) stepsMs.push(ms);
    if (stepsMs.length > 0)
      sizesMB.push(fs.readdirSync(directory).reduce((sum, name) => sum + fs.statSync(path.join(directory, name)).size, 0) / 1e6);
  }
  await store.close();
  return { steps: stepsMs.length, longestStepMs: Math.max(...stepsMs), leastMB: Math.min(...sizesMB), mostMB: Math.max(...sizesMB) };
}

if (import.meta.main) {
  const figures = await benchHistory({ heights: Number(process.argv[2] ?? 1_000_000), loadSeconds: Number(process.argv[3] ?? 3_600) });
  process.stdout.write(`${JSON.stringify(figures, undefined, 2)}\n`);
}
