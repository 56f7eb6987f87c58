/** The clock for the testnet's deadlines and durations. It never reads the wall clock.
 *  TN15 Time in which this process was suspended does not count: a sleeping laptop, a paused virtual machine, Ctrl-Z. */

export interface RunningClock {
  /** Milliseconds since the process started, excluding suspensions. */
  nowMs(): number;
  /** The total time for which the process was suspended. */
  suspendedMs(): number;
}

export interface RunningTimer {
  cancel(): void;
}

const TICK_MS = 250;
/** A longer gap between two readings counts as a suspension. A busy event loop is late by much less, and no deadline that fails a run is
 *  shorter. */
const GAP_MS_MAX = 2_000;

let own: ReturnType<typeof createRunningClock> | undefined;
let ticks: NodeJS.Timeout | undefined;

/** The result must be read several times within GAP_MS_MAX. `skip` lets the time since the last reading count, however long. */
export function createRunningClock(monotonicMs: () => number): RunningClock & { skip(): void } {
  let lastMs = monotonicMs();
  let suspendedMs = 0;
  const nowMs = (): number => {
    const gapMs = monotonicMs() - lastMs;
    lastMs += gapMs;
    if (gapMs > GAP_MS_MAX) suspendedMs += gapMs - TICK_MS;
    return lastMs - suspendedMs;
  };
  return {
    nowMs,
    skip() {
      lastMs = monotonicMs();
    },
    suspendedMs() {
      nowMs();
      return suspendedMs;
    },
  };
}

/** `performance.now()` without the suspensions since the first call. */
export const runningMs = (): number => ownClock().nowMs();

/** Like `setTimeout`, by `runningMs`. A background timer does not keep the process alive. */
export function afterRunning(ms: number, act: () => void, { isBackground = false } = {}): RunningTimer {
  const untilMs = runningMs() + ms;
  let timer: NodeJS.Timeout;
  const arm = (leftMs: number): void => {
    timer = setTimeout(() => {
      const stillMs = untilMs - runningMs();
      // Timers are exact to a millisecond only.
      if (stillMs > 1) arm(stillMs);
      else act();
    }, leftMs);
    if (isBackground) timer.unref();
  };
  arm(ms);
  return { cancel: () => clearTimeout(timer) };
}

/** Repeats an attempt that failed across a suspension. For work whose deadlines use another clock, such as the SDK's. */
export async function retryAfterStandstill<T>(attempt: () => Promise<T>, clock: RunningClock = ownClock()): Promise<T> {
  for (;;) {
    const beforeMs = clock.suspendedMs();
    try {
      return await attempt();
    } catch (error) {
      if (clock.suspendedMs() === beforeMs) throw error;
    }
  }
}

/** Ends the clock's timer until its next reading. `Deno.test` counts even a background timer as a leak. */
export function releaseRunningClock(): void {
  clearInterval(ticks);
  ticks = undefined;
}

function ownClock(): RunningClock {
  own ??= createRunningClock(() => performance.now());
  if (ticks === undefined) {
    own.skip();
    ticks = setInterval(own.nowMs, TICK_MS);
    ticks.unref();
  }
  return own;
}
