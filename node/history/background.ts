/** Work that follows execution and is never in its way: steps of a few milliseconds with long rests between them. */

import { messageOf } from "../command/failure.ts";

export interface BackgroundWork {
  /** There is more to do. */
  noteMore(): void;
  stop(): void;
}

/** A step ends after this time, or with the first piece beyond it; then it rests so many times as long. */
const STEP_MS = 2;
const REST_FACTOR = 19;
/** Blocks that become final soon after each other are read together. */
const FOLLOW_MS = 50;
/** After a failure: a disk that is full, a file that somebody has to put back. */
const RETRY_MS = 30_000;

export function createBackgroundWork(options: {
  /** One short piece; false when nothing is left to do. */
  readonly proceed: () => boolean;
  /** Told once for each reason; it is tried again. */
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
