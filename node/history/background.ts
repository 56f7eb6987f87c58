/** Runs background work that follows execution without delaying it, in steps of a few milliseconds with long rests between them. */

import { messageOf } from "../command/failure.ts";

export interface BackgroundWork {
  /** Signals that there is more work. */
  noteMore(): void;
  stop(): void;
}

/** A step ends with the first piece of work that exceeds this time. It then rests for a multiple of its duration. */
const STEP_MS = 2;
const REST_FACTOR = 19;
/** Blocks that become final soon after each other are read together. */
const FOLLOW_MS = 50;
/** The delay after a failure, such as a full disk or a missing file. */
const RETRY_MS = 30_000;

export function createBackgroundWork(options: {
  /** Does one short piece of work. Returns false when nothing is left. */
  readonly proceed: () => boolean;
  /** Called once for each distinct reason. The work is retried. */
  readonly onFailure: (reason: string) => void;
}): BackgroundWork {
  const { proceed, onFailure } = options;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let hasStopped = false;
  let complaint = "";

  function step(): void {
    timer = undefined;
    const startMs = performance.now();
    try {
      let isBusy = true;
      while (isBusy && performance.now() - startMs < STEP_MS) isBusy = proceed();
      if (isBusy) schedule(REST_FACTOR * (performance.now() - startMs));
    } catch (error) {
      const reason = messageOf(error);
      if (reason !== complaint) onFailure(reason);
      complaint = reason;
      schedule(RETRY_MS);
    }
  }

  function schedule(afterMs: number): void {
    if (hasStopped) return;
    timer ??= setTimeout(step, afterMs);
    timer.unref();
  }

  return {
    noteMore: () => schedule(FOLLOW_MS),
    stop() {
      hasStopped = true;
      clearTimeout(timer);
    },
  };
}
