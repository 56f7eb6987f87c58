/** Runs background work that follows execution without delaying it, in steps of a few milliseconds with long rests between them.
 *  I7: it gets a twentieth of a shared thread, a quarter while its lag grows, and all of the history thread. */

import { fullDiskOf, withDiskCause } from "../../storage/files/full_disk.ts";
import { CommandFailure, messageOf } from "../command/failure.ts";
import { blockedMs } from "../threads/blocked_time.ts";

export interface BackgroundWork {
  /** Signals that there is more work. */
  noteMore(): void;
  /** Runs a piece of the work now, also after `stop`. False if it failed, which is handled like the failure of a step. */
  attempt(run: () => void): boolean;
  stop(): void;
}

/** HK5: the error that makes the node wait for free space. Undefined for any other failure. */
export function fullDiskFailureOf(error: unknown, directory: string): CommandFailure | undefined {
  const cause = withDiskCause(error, directory);
  if (fullDiskOf(cause)?.isWorthWaiting !== true) return undefined;
  return new CommandFailure("environment", `a history could not be written: ${messageOf(cause)}; free space on the disk`, { cause });
}

/** A step ends with the first piece of work that exceeds this time. It then rests for a multiple of its duration. */
const STEP_MS = 2;
const REST_FACTOR = 19;
/** Work is late once its lag is this many heights above the least that it has had. A backlog that shrinks is no reason to hurry. */
const LATE_HEIGHTS = 32;
const LATE_REST_FACTOR = 3;
/** A busy event loop makes rests longer than planned, so a late step may be longer too. */
const LATE_STEP_MS_MAX = 20;
/** Blocks that become final soon after each other are read together. */
const FOLLOW_MS = 50;
/** The delay after a failure, such as a locked or missing file. */
const RETRY_MS = 30_000;

/** Its steps still end, so that reads get their turn. */
const UNRESTED = { stepMs: 10, restFactor: 0 };
/** HK4: a step also gets the time that the thread has waited since the last, up to this. Waits for a busy store would otherwise
 *  leave too little for each block. */
const EXTRA_MS_MAX = 1_000;

let hasRests = true;

/** For a thread that has no other work. It holds for the calling thread alone. */
export function workWithoutRests(): void {
  hasRests = false;
}

/** Returns a function that plans each step, from the lag in heights and the time since the last step ended. */
export function createPace(): (now: { readonly lag: number; readonly restedMs: number }) => { stepMs: number; restFactor: number } {
  let leastLag = Number.POSITIVE_INFINITY;
  return ({ lag, restedMs }) => {
    leastLag = Math.min(leastLag, lag);
    if (lag <= leastLag + LATE_HEIGHTS) return { stepMs: STEP_MS, restFactor: REST_FACTOR };
    return { stepMs: Math.min(Math.max(STEP_MS, restedMs / LATE_REST_FACTOR), LATE_STEP_MS_MAX), restFactor: LATE_REST_FACTOR };
  };
}

export function createBackgroundWork(options: {
  /** Does one short piece of work. Returns false when nothing is left. */
  readonly proceed: () => boolean;
  /** The number of heights that wait. Work without it is never late. */
  readonly lag?: () => number;
  /** Called when the work begins to fail, or fails for another reason. It is retried. */
  readonly onFailure: (reason: string) => void;
  /** HK5: `fail` is called once, in place of `onFailure`. Nothing is done afterwards. Without it, a full disk is a failure like any other. */
  readonly disk?: { readonly directory: string; readonly fail: (error: unknown) => void };
}): BackgroundWork {
  const { proceed, onFailure } = options;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let hasStopped = false;
  let isDiskFull = false;
  let complaint = "";
  let endedMs = performance.now();
  let blockedBeforeMs = blockedMs();
  const pace = createPace();
  const extraMs = (): number => (hasRests ? 0 : Math.min(EXTRA_MS_MAX, blockedMs() - blockedBeforeMs));

  function attempt(run: () => void): boolean {
    if (isDiskFull) return false;
    try {
      run();
      complaint = "";
      return true;
    } catch (error) {
      const full = options.disk && fullDiskFailureOf(error, options.disk.directory);
      const reason = messageOf(error);
      isDiskFull = full !== undefined;
      if (isDiskFull) options.disk?.fail(full);
      else if (reason !== complaint) onFailure(reason);
      complaint = reason;
      return false;
    }
  }

  function step(): void {
    timer = undefined;
    const startMs = performance.now();
    const isDone = attempt(() => {
      const { stepMs, restFactor } = hasRests ? pace({ lag: options.lag?.() ?? 0, restedMs: startMs - endedMs }) : UNRESTED;
      let isBusy = true;
      while (isBusy && performance.now() - startMs < stepMs + extraMs()) isBusy = proceed();
      blockedBeforeMs = blockedMs();
      endedMs = performance.now();
      if (isBusy) schedule(restFactor * (endedMs - startMs));
    });
    if (!isDone) schedule(RETRY_MS);
  }

  function schedule(afterMs: number): void {
    if (hasStopped) return;
    timer ??= setTimeout(step, afterMs);
    timer.unref();
  }

  return {
    noteMore: () => schedule(FOLLOW_MS),
    attempt,
    stop() {
      hasStopped = true;
      clearTimeout(timer);
    },
  };
}
