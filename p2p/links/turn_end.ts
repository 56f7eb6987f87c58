/** Work gathered during one turn of the event loop and done once at its end: first the flushes (frames of a peer leave in one
 *  write), then the releases (corked sockets hand everything to the kernel in one call). */

import { setImmediate } from "node:timers";

export interface TurnEnd {
  flush(task: () => void): void;
  release(task: () => void): void;
  /** V9: does what has been gathered so far without waiting for the end. */
  now(): void;
}

export function createTurnEnd(): TurnEnd {
  const flushes: (() => void)[] = [];
  const releases: (() => void)[] = [];
  let isScheduled = false;

  function run(): void {
    runAll(flushes);
    isScheduled = false;
    runAll(releases);
    // A flush may be asked for by a flush or a release; it belongs to the next turn.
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
      // Twice: the first pass closes a batch, the second writes it. A proposal may name it.
      runAll(flushes);
      runAll(flushes);
      runAll(releases);
    },
  };
}

/** Those that are there now; what they add stays. */
function runAll(tasks: (() => void)[]): void {
  for (const task of tasks.splice(0)) task();
}
