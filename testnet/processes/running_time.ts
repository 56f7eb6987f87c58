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

let own: RunningClock | undefined;

/** The result must be read several times within GAP_MS_MAX. */
export function createRunningClock(monotonicMs: () => number): RunningClock {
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

function ownClock(): RunningClock {
  if (own === undefined) {
    own = createRunningClock(() => performance.now());
    setInterval(own.nowMs, TICK_MS).unref();
  }
  return own;
}
