/** Runs background work that follows execution without delaying it, in steps of a few milliseconds with long rests between them.
 *  I7: it gets a twentieth of a shared thread, a quarter while its lag grows, and all of the history thread. Light work waits for a
 *  second, because one write for many blocks costs little more than one for a single block (HK10). */

import { CommandFailure, messageOf } from "../../command/failure.ts";
import { fullDiskOf, withDiskCause } from "../../storage/files/full_disk.ts";
import { blockedMs } from "../threads/blocked_time.ts";

export interface BackgroundWork {
  /** Signals that there is more work. */
  noteMore(): void;
  /** HK10: call it before a read. Does now what the work would have done if it had not waited. */
  catchUp(): void;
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
/** The wait for more blocks, after the work has run out. */
const WAIT_MS = { min: 50, max: 1_000 } as const;
/** A wait gathers about this much work at most, since a read may have to do all of it. */
const GATHERED_MS_MAX = 40;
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

/** HK10: decides how long work that has run out waits for more, and how much time a read may spend to make up for that wait. */
class Waiting {
  #waitMs: number = WAIT_MS.max;
  #idleSinceMs = performance.now();
  #workedMs = 0;
  #beganMs: number | undefined;
  #unusedMs = 0;

  /** Returns the length of the wait. */
  begin(): number {
    this.#beganMs = performance.now();
    return this.#waitMs;
  }

  end(): void {
    if (this.#beganMs === undefined) return;
    const share = hasRests ? 1 / (1 + REST_FACTOR) : 1;
    this.#unusedMs = STEP_MS + Math.min(GATHERED_MS_MAX, share * (performance.now() - this.#beganMs));
    this.#beganMs = undefined;
  }

  /** The time that the work did not use while it waited. It is given out once, so readers cannot enlarge the work's share. */
  takeUnusedMs(): number {
    this.end();
    const ms = this.#unusedMs;
    this.#unusedMs = 0;
    return ms;
  }

  noteWorked(ms: number, { isBusy }: { readonly isBusy: boolean }): void {
    this.#workedMs += ms;
    if (isBusy) return;
    const nowMs = performance.now();
    const fittingMs = this.#workedMs === 0 ? WAIT_MS.max : (GATHERED_MS_MAX * (nowMs - this.#idleSinceMs)) / this.#workedMs;
    this.#waitMs = Math.min(WAIT_MS.max, Math.max(WAIT_MS.min, fittingMs));
    this.#idleSinceMs = nowMs;
    this.#workedMs = 0;
    this.#unusedMs = 0;
  }
}

interface BackgroundOptions {
  /** Does one short piece of work. Returns false when nothing is left. */
  readonly proceed: () => boolean;
  /** The number of heights that wait. Work without it is never late. */
  readonly lag?: () => number;
  /** Called when the work begins to fail, or fails for another reason. It is retried. */
  readonly onFailure: (reason: string) => void;
  /** HK5: `fail` is called once, in place of `onFailure`. Nothing is done afterwards. Without it, a full disk is a failure like any other. */
  readonly disk?: { readonly directory: string; readonly fail: (error: unknown) => void };
}

export function createBackgroundWork(options: BackgroundOptions): BackgroundWork {
  const { proceed, onFailure } = options;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let hasStopped = false;
  let isDiskFull = false;
  let complaint = "";
  let endedMs = performance.now();
  let blockedBeforeMs = blockedMs();
  const pace = createPace();
  const waiting = new Waiting();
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

  /** `unusedMs` is set for a read, and replaces the length of the step. */
  function step(unusedMs?: number): void {
    clearTimeout(timer);
    timer = undefined;
    waiting.end();
    const startMs = performance.now();
    const isDone = attempt(() => {
      const { stepMs, restFactor } = hasRests ? pace({ lag: options.lag?.() ?? 0, restedMs: startMs - endedMs }) : UNRESTED;
      let isBusy = true;
      while (isBusy && performance.now() - startMs < (unusedMs ?? stepMs) + extraMs()) isBusy = proceed();
      blockedBeforeMs = blockedMs();
      endedMs = performance.now();
      waiting.noteWorked(endedMs - startMs, { isBusy });
      if (isBusy) schedule(restFactor * (unusedMs === undefined ? endedMs - startMs : STEP_MS));
    });
    if (!isDone) schedule(RETRY_MS);
  }

  function schedule(afterMs: number): void {
    if (hasStopped) return;
    timer ??= setTimeout(step, afterMs);
    timer.unref();
  }

  return {
    noteMore: () => void (timer === undefined && schedule(waiting.begin())),
    catchUp() {
      const unusedMs = waiting.takeUnusedMs();
      if (unusedMs > 0 && complaint === "" && !hasStopped) step(unusedMs);
    },
    attempt,
    stop() {
      hasStopped = true;
      clearTimeout(timer);
    },
  };
}
