/** Keeps one source's signature checks from delaying all others. The workers check in order of arrival, so each source gets only a window
 *  of their queue, and the rest of its jobs wait here in their order. It drops nothing: the caller bounds what waits (W11). */

import type { Sender } from "../../types/sender.ts";

/** Who caused a check: a validator's peer key, a rank of clients (W12), or "relayed". All other peers share that name, because anybody can
 *  make new identities. */
export type CheckSource = string;

/** The checks of priority transactions, which have no window and go ahead of all others (W7). */
export const URGENT: CheckSource = "urgent";

/** Undefined for our own checks, which have no window. */
export function checkSourceOf(sender: Sender): CheckSource | undefined {
  if (sender.type === "self") return undefined;
  return sender.type === "validator" ? sender.peer : "relayed";
}

/** A number of checks, and their size. */
export interface Load {
  count: number;
  bytes: number;
}

export interface CheckJob extends Readonly<Load> {
  readonly cost: number;
  /** Hands the job to the workers. It calls `end` once, when it has all results. */
  readonly start: (end: () => void) => void;
}

/** One source's state. `cost` sums its running jobs. `count` and `bytes` sum its `held` jobs, which have not started. */
interface Window extends Load {
  cost: number;
  readonly held: CheckJob[];
}

export class SourceWindows {
  /** The held jobs of all sources together. */
  readonly held: Load = { count: 0, bytes: 0 };
  readonly #costMax: number;
  readonly #windows = new Map<CheckSource, Window>();

  /** A source's next job starts while the cost of its running jobs < `costMax`. */
  constructor(costMax: number) {
    this.#costMax = costMax;
  }

  heldBy(source: CheckSource): Readonly<Load> | undefined {
    return this.#windows.get(source);
  }

  run(source: CheckSource, job: CheckJob): void {
    const window = this.#windows.get(source) ?? { cost: 0, count: 0, bytes: 0, held: [] };
    this.#windows.set(source, window);
    window.held.push(job);
    this.#count(window, job, 1);
    this.#advance(source, window);
  }

  #advance(source: CheckSource, window: Window): void {
    while (window.cost < this.#costMax) {
      const job = window.held.shift();
      if (job === undefined) break;
      this.#count(window, job, -1);
      window.cost += job.cost;
      job.start(() => {
        window.cost -= job.cost;
        this.#advance(source, window);
      });
    }
    if (window.cost === 0 && window.held.length === 0) this.#windows.delete(source);
  }

  #count(window: Window, { count, bytes }: CheckJob, sign: 1 | -1): void {
    for (const load of [window, this.held]) {
      load.count += sign * count;
      load.bytes += sign * bytes;
    }
  }
}
