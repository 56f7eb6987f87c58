/** The last minutes second by second, for charts: how long blocks took to become final, and what they held. */

import type { SeenView } from "./views.ts";

export interface Seconds {
  /** Seconds since 1970. */
  readonly time: readonly number[];
  /** Milliseconds; null where nothing became final. */
  readonly medianMs: readonly (number | null)[];
  readonly worstMs: readonly (number | null)[];
  readonly transactions: readonly (number | null)[];
  readonly sealed: readonly (number | null)[];
}

export interface FinalBlock {
  readonly atMs: number;
  /** From the first view on that tried: a lost one counts. */
  readonly tookMs: number;
  readonly transactionCount: number;
  readonly sealedCount: number;
}

export function finalBlocksOf(views: readonly SeenView[]): readonly FinalBlock[] {
  const blocks: FinalBlock[] = [];
  let beganMs: number | undefined;
  for (const { startMs, proposedMs = 0, finalMs, executed } of views) {
    // A leader that has nothing to propose waits; that is no delay.
    beganMs ??= executed === undefined ? startMs : startMs + proposedMs;
    if (executed === undefined) continue;
    const { transactionCount, sealedCount } = executed;
    const atMs = startMs + (finalMs ?? executed.atMs);
    blocks.push({ atMs, tookMs: Math.max(0, atMs - beganMs), transactionCount, sealedCount });
    beganMs = undefined;
  }
  return blocks;
}

/** `count` whole seconds, the last one ends before `nowMs`. */
export function secondsOf(blocks: readonly FinalBlock[], { count, nowMs }: { readonly count: number; readonly nowMs: number }): Seconds {
  const first = Math.floor(nowMs / 1_000) - count;
  const bySecond: FinalBlock[][] = Array.from({ length: count }, () => []);
  for (const block of blocks) bySecond[Math.floor(block.atMs / 1_000) - first]?.push(block);
  const known = blocks[0] === undefined ? count : Math.floor(blocks[0].atMs / 1_000) - first;
  const each = <Value>(read: (blocks: readonly FinalBlock[]) => Value) =>
    bySecond.map((inSecond, index) => (index < known ? null : read(inSecond)));
  const sum = (field: "transactionCount" | "sealedCount") => each((inSecond) => inSecond.reduce((total, block) => total + block[field], 0));
  return {
    time: bySecond.map((_, index) => first + index),
    medianMs: bridged(each((inSecond) => medianOf(inSecond.map(({ tookMs }) => tookMs)) ?? null)),
    worstMs: bridged(each((inSecond) => (inSecond.length === 0 ? null : Math.max(...inSecond.map(({ tookMs }) => tookMs))))),
    transactions: sum("transactionCount"),
    sealed: sum("sealedCount"),
  };
}

/** An idle chain has a block each second, and so now and then a second without one, which is no gap. */
const bridged = (values: readonly (number | null)[]): readonly (number | null)[] =>
  values.map((value, index) => value ?? (values[index + 1] === null ? null : (values[index - 1] ?? null)));

export function medianOf(values: readonly number[]): number | undefined {
  return values.toSorted((left, right) => left - right)[values.length >> 1];
}
