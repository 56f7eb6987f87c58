/** What the benchmarks share: timing, medians, temporary directories and signals. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { END_SIGNALS } from "../../command/run.ts";

export function medianOf(samples: readonly number[]): number {
  const sorted = [...samples].sort((a, b) => a - b);
  return sorted[sorted.length >> 1] ?? Number.NaN;
}

/** Median over rounds of the mean time of `work` within a round. */
export function medianUs(options: { readonly rounds: number; readonly calls: number; readonly work: () => void }): number {
  const { rounds, calls, work } = options;
  for (let call = 0; call < calls; call++) work();
  const samples: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const startMs = performance.now();
    for (let call = 0; call < calls; call++) work();
    samples.push(((performance.now() - startMs) * 1_000) / calls);
  }
  return medianOf(samples);
}

/** Runs `work` in a new directory below `parent`, and removes the directory afterwards. */
export async function inDirectory<Result>(work: (directory: string) => Promise<Result>, parent = tmpdir()): Promise<Result> {
  const directory = mkdtempSync(join(parent, "sealstone-bench-"));
  const remove = (): void => rmSync(directory, { recursive: true, force: true });
  process.once("exit", remove);
  try {
    return await work(directory);
  } finally {
    process.off("exit", remove);
    remove();
  }
}

/** The user has ended the command. */
export class Interrupted extends Error {
  override readonly name = "Interrupted";
}

/** Runs `work` with a signal that Ctrl-C and its relatives abort, so that it can clean up. It then rejects with Interrupted. */
export async function untilInterrupted<Result>(work: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
  const ending = new AbortController();
  const interrupt = (): void => ending.abort(new Interrupted("interrupted before the end"));
  for (const name of END_SIGNALS) process.on(name, interrupt);
  return await work(ending.signal).finally(() => {
    for (const name of END_SIGNALS) process.off(name, interrupt);
    ending.signal.throwIfAborted();
  });
}
