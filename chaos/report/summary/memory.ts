/** The memory use of each validator's process, and whether it is stable. */

import type { Look } from "./record.ts";

export interface MemoryUse {
  readonly validator: number;
  /** The medians of the first and of the last samples since the process last started, after its warm-up. */
  readonly firstMib: number;
  readonly lastMib: number;
  /** The peak over all of its starts. */
  readonly mostMib: number;
}

const MIB = 1_048_576;
/** A process loads and compiles code first. */
const WARM_UP_MS = 30_000;
/** The share of a process's lifetime that is sampled at each end. */
const PART = 0.2;

/** Covers the validators whose last process ran long enough. Empty if the driver does not measure memory. */
export function memoryOf(looks: readonly Look[]): readonly MemoryUse[] {
  const count = looks[0]?.validators.length ?? 0;
  return Array.from({ length: count }, (_, validator) => validator).flatMap((validator) => {
    const readings = looks.flatMap(({ atMs, validators }) => {
      const row = validators[validator];
      return row === undefined ? [] : [{ atMs, isRunning: row.state === "up" || row.state === "paused", bytes: row.memoryBytes }];
    });
    const start = readings.findLastIndex(({ isRunning }) => !isRunning) + 1;
    const life = readings.slice(start).flatMap(({ atMs, bytes }) => (bytes === undefined ? [] : [{ atMs, mib: bytes / MIB }]));
    const warm = life.filter(({ atMs }) => atMs >= (life[0]?.atMs ?? 0) + WARM_UP_MS);
    const part = Math.floor(warm.length * PART);
    if (part === 0) return [];
    const mostMib = Math.round(Math.max(...readings.map(({ bytes = 0 }) => bytes)) / MIB);
    return [{ validator, firstMib: medianOf(warm.slice(0, part)), lastMib: medianOf(warm.slice(-part)), mostMib }];
  });
}

function medianOf(readings: readonly { readonly mib: number }[]): number {
  const sorted = readings.map(({ mib }) => mib).sort((left, right) => left - right);
  return Math.round(sorted[Math.floor(sorted.length / 2)] ?? 0);
}
