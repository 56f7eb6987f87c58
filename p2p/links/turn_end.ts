/** Work gathered during one turn of the event loop and done once at its end: first the flushes (frames of a peer leave in one
 *  write), then the releases (corked sockets hand everything to the kernel in one call). */

import { setImmediate } from "node:timers";

export interface TurnEnd {
  flush(task: () => void): void;
  release(task: () => void): void;
  /** Runs the gathered work now, without waiting for the end of the turn (V9). */
  now(): void;
}

export function createTurnEnd(): TurnEnd {
  const flushes: (() => void)[] = [];
  const releases: (() => void)[] = [];
  let isScheduled = false;

  /** Two passes: the first closes a batch, and the second writes it. */
  function runFlushes(): void {
    runAll(flushes);
    runAll(flushes);
  }

  function run(): void {
    runFlushes();
    isScheduled = false;
    runAll(releases);
    // A flush that was requested by the second pass or by a release runs in the next turn.
    if (flushes.length > 0) schedule();
  }

  function schedule(): void {
    if (isScheduled) return;
    isScheduled = true;
    setImmediate(run);
  }

  return {
    flush(task) {
      flushes.push(task);
      schedule();
    },
    release(task) {
      releases.push(task);
      schedule();
    },
    now() {
      runFlushes();
      runAll(releases);
    },
  };
}

/** Runs the tasks queued now. Tasks that they add stay queued. */
function runAll(tasks: (() => void)[]): void {
  for (const task of tasks.splice(0)) task();
}
