/** Per-second series for the charts: the time to finality of blocks, and their transaction counts. */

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
  /** Counts from the first view that tried to fill this height, so failed views are included. */
  readonly tookMs: number;
  readonly transactionCount: number;
  readonly sealedCount: number;
}

export function finalBlocksOf(views: readonly SeenView[]): readonly FinalBlock[] {
  const blocks: FinalBlock[] = [];
  let beganMs: number | undefined;
  for (const { startMs, proposedMs = 0, finalMs, executed } of views) {
    // The time that an idle leader waits before proposing does not count.
    beganMs ??= executed === undefined ? startMs : startMs + proposedMs;
    if (executed === undefined) continue;
    const { transactionCount, sealedCount } = executed;
    const atMs = startMs + (finalMs ?? executed.atMs);
    blocks.push({ atMs, tookMs: Math.max(0, atMs - beganMs), transactionCount, sealedCount });
    beganMs = undefined;
  }
  return blocks;
}

/** Returns `count` whole seconds, of which the last ends before `nowMs`. */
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

/** An idle chain makes about one block a second, so a single second without a block is not drawn as a gap. */
const bridged = (values: readonly (number | null)[]): readonly (number | null)[] =>
  values.map((value, index) => value ?? (values[index + 1] === null ? null : (values[index - 1] ?? null)));

export function medianOf(values: readonly number[]): number | undefined {
  return values.toSorted((left, right) => left - right)[values.length >> 1];
}
