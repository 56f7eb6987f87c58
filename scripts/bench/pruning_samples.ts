/** Samples the data directories for the pruning benchmark, and summarizes the samples. */

import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { STORE_LIMITS } from "../../storage/limits.ts";
import { segmentsAmong } from "../../storage/logs/segment_header.ts";
import { medianOf } from "./harness.ts";

export const FILE_KINDS = [
  "blocks",
  "operations",
  "finality",
  "index",
  "history",
  "markets",
  "orders",
  "trading",
  "snapshots",
  "evidence",
  "journal",
  "other",
] as const;
export type FileKind = (typeof FILE_KINDS)[number];

export interface DirectorySample {
  /** Every file below the directory is of one kind. */
  readonly bytes: Readonly<Record<FileKind, number>>;
  /** The number of block segments that were pruned. */
  readonly steps: number;
}

export interface PruningSample {
  readonly seconds: number;
  readonly height: number;
  /** Since the sample before. */
  readonly transactionsPerSecond: number;
  readonly finalityMs: { readonly p50: number | undefined; readonly p99: number | undefined };
  /** By validator; NaN: it did not answer. */
  readonly memoryBytes: readonly number[];
  readonly directories: readonly DirectorySample[];
}

/** Works beside a running node: a file that is removed meanwhile counts as empty. */
export function sampleDirectory(directory: string): DirectorySample {
  const bytes = Object.fromEntries(FILE_KINDS.map((kind) => [kind, 0])) as Record<FileKind, number>;
  const names = readdirSync(directory, { recursive: true, encoding: "utf8" });
  for (const name of names) {
    const found = statSync(join(directory, name), { throwIfNoEntry: false });
    if (found?.isFile() === true) bytes[FILE_KINDS.find((kind) => name.startsWith(kind)) ?? "other"] += found.size;
  }
  return { bytes, steps: (segmentsAmong(names, "blocks")[0] ?? 1) - 1 };
}

export const totalOf = ({ bytes }: DirectorySample): number => Object.values(bytes).reduce((sum, each) => sum + each, 0);
export const megabytes = (bytes: number): number => Math.round(bytes / 1e6);

/** Summarizes the samples from the first in which every validator has pruned, or returns undefined if there is none. Sizes are the
 *  minimum and maximum over the validators. */
export function summaryOf(all: readonly PruningSample[]) {
  const samples = all.filter(({ directories }) => directories.every(({ steps }) => steps > 0));
  const [first, last] = [samples[0], samples.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  const directories = samples.flatMap((sample) => sample.directories);
  const totals = directories.map(totalOf);
  const third = Math.ceil(samples.length / 3);
  const memoryOf = (some: readonly PruningSample[]): number[] =>
    first.memoryBytes.map((_, validator) =>
      megabytes(medianOf(some.map(({ memoryBytes }) => memoryBytes[validator] ?? Number.NaN).filter(Number.isFinite))),
    );
  return {
    prunedFromSeconds: first.seconds,
    steps: Math.min(...last.directories.map(({ steps }) => steps)),
    directoryMB: rangeOf(totals),
    spreadInSegments: Math.round((100 * (Math.max(...totals) - Math.min(...totals))) / STORE_LIMITS.blockSegmentBytesMax) / 100,
    kindsMB: Object.fromEntries(FILE_KINDS.map((kind) => [kind, rangeOf(directories.map(({ bytes }) => bytes[kind]))])),
    medianMemoryMB: { firstThird: memoryOf(samples.slice(0, third)), lastThird: memoryOf(samples.slice(-third)) },
  };
}

const rangeOf = (bytes: readonly number[]) => ({ least: megabytes(Math.min(...bytes)), most: megabytes(Math.max(...bytes)) });
