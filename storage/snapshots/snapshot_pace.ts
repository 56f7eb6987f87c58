/** E28: paces the writing of a snapshot. All validators take theirs at the same height, and at full speed each would take CPU and disk
 *  from its votes for seconds. */

import { setImmediate, setTimeout } from "node:timers/promises";

/** The pace is at least 4 MiB per second, so a small state is written at once. */
const BYTE_MS_MAX = 16 / 65_536;

export interface Clock {
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

export const REAL_CLOCK: Clock = { nowMs: () => performance.now(), sleep: (ms) => setTimeout(ms) };

export interface Step {
  /** The number of bytes that the step writes or removes. */
  readonly bytes: number;
  readonly run: () => Promise<void> | void;
}

/** Runs the steps in order, spreading their bytes evenly over at most `withinMs`. It yields to the event loop between steps. */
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

/** Waits until all work has settled, then rejects with the first failure, if any. */
export async function allEnded(work: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(work);
  await Promise.all(work);
}
