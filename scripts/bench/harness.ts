/** What the benchmarks share: timing, medians and temporary directories. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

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
  try {
    return await work(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
