/** E28: a snapshot is written a little at a time. All validators take theirs at the same height, and at full speed each would take processor and disk from
 *  its votes for seconds. */

import { setImmediate, setTimeout } from "node:timers/promises";

/** Nothing is done more slowly than 4 MiB a second, so a small state is written at once. */
const BYTE_MS_MAX = 16 / 65_536;

export interface Clock {
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

export const REAL_CLOCK: Clock = { nowMs: () => performance.now(), sleep: (ms) => setTimeout(ms) };

export interface Step {
  /** That it writes or removes. */
  readonly bytes: number;
  readonly run: () => Promise<void> | void;
}

/** Runs one step after the other, their bytes evenly over `withinMs` or less. The event loop has a turn between any two. */
export async function spreadOver(
  steps: readonly Step[],
  pace: { readonly withinMs: number; readonly isHurried: () => boolean; readonly clock: Clock },
): Promise<void> {
  const { clock } = pace;
  const allBytes = steps.reduce((sum, { bytes }) => sum + bytes, 0);
  const [startMs, byteMs] = [clock.nowMs(), Math.min(BYTE_MS_MAX, pace.withinMs / Math.max(1, allBytes))];
  let doneBytes = 0;
  for (const [index, { bytes, run }] of steps.entries()) {
    const earlyMs = startMs + doneBytes * byteMs - clock.nowMs();
    if (index > 0) await (earlyMs >= 1 && !pace.isHurried() ? clock.sleep(earlyMs) : setImmediate());
    await run();
    doneBytes += bytes;
  }
}

/** Rejects with the first failure, when nothing is under way any more. */
export async function allEnded(work: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(work);
  await Promise.all(work);
}
