/** MK36: the clock on which modules count periods in which somebody must act. */

import { t } from "../schema/index.ts";

/** A block advances dispute time by at most this. */
export const DISPUTE_STEP_MS_MAX = 2_000;

/** Dispute time as of the block at `timeMs`. A module lists this among its tables. */
export const DISPUTE_CLOCK = { key: {}, value: { disputeMs: t.u64, timeMs: t.u64 }, depth: 4 } as const;

export interface DisputeClock {
  readonly disputeMs: number;
  readonly timeMs: number;
}

type NoKey = Record<never, never>;

export interface DisputeClockReader {
  get(key: NoKey): DisputeClock | undefined;
}

/** Dispute time of the block at `timeMs`, given the clock of its parent. */
export const disputeTimeAfter = (clock: DisputeClock, timeMs: number): number =>
  clock.disputeMs + Math.max(0, Math.min(timeMs - clock.timeMs, DISPUTE_STEP_MS_MAX));

/** In ms since the module's first block. */
export const disputeTimeOf = (table: DisputeClockReader): number => table.get({})?.disputeMs ?? 0;

/** Call it in `beginBlock`. */
export function advanceDisputeTime(table: DisputeClockReader & { put(key: NoKey, value: DisputeClock): void }, timeMs: number): void {
  table.put({}, { disputeMs: disputeTimeAfter(table.get({}) ?? { disputeMs: 0, timeMs }, timeMs), timeMs });
}
