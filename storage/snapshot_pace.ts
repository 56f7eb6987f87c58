/** E28: a snapshot is written a little at a time. All validators take theirs at the same height, and at full speed each would take processor and disk from
 *  its votes for seconds. */

import { setImmediate, setTimeout } from "node:timers/promises";

/** No file waits longer for its turn: 4 MiB a second, and a small state is written at once. */
const FILE_MS_MAX = 16;

export interface Clock {
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

export const REAL_CLOCK: Clock = { nowMs: () => performance.now(), sleep: (ms) => setTimeout(ms) };

/** Does `work` for one group of `files` after the other, evenly over `withinMs` or less. The event loop has a turn after each group at least. */
export async function spreadOver<File>(
  files: readonly File[],
  pace: { readonly atOnce: number; readonly withinMs: number; readonly isHurried: () => boolean; readonly clock: Clock },
  work: (group: readonly File[]) => Promise<void> | void,
): Promise<void> {
  const { atOnce, clock } = pace;
  const [startMs, fileMs] = [clock.nowMs(), Math.min(FILE_MS_MAX, pace.withinMs / files.length)];
  for (let done = 0; done < files.length; done += atOnce) {
    const earlyMs = startMs + done * fileMs - clock.nowMs();
    if (done > 0) await (earlyMs >= 1 && !pace.isHurried() ? clock.sleep(earlyMs) : setImmediate());
    await work(files.slice(done, done + atOnce));
  }
}
