/** X121: how counts are bounded, drain, and lie in a row. */

import { mulDivFloor } from "../../margin/state/service.ts";

export const DRAIN_MS = 600_000;
/** Counts and sums stop here, so they stay exact. */
const COUNT_MAX = 2 ** 51;

export const bounded = (count: number): number => (Math.abs(count) <= COUNT_MAX ? count : Math.sign(count) * COUNT_MAX);

/** What is left of the drain time of a count from `countMs`. */
export const leftMsOf = (countMs: number, timeMs: number): number => Math.max(0, DRAIN_MS - Math.max(0, timeMs - countMs));

export const drained = (count: number, leftMs: number): number => mulDivFloor(count, leftMs, DRAIN_MS);

/** The offsets of a row's fields, in words instead of bytes. */
export const wordsAt = <T extends Readonly<Record<string, number>>>(offsets: T): T =>
  Object.fromEntries(Object.entries(offsets).map(([name, bytes]) => [name, bytes / 4])) as T;
