/** Hands out jobs: all of them, or as many as fit a budget. Pure: the time comes in as an argument. */

import type { Ranking } from "./affected.ts";
import { type Job, longestFirst, secondsOf } from "./jobs.ts";
import { orderOf } from "./rotation.ts";

export interface Budget {
  /** Seconds after the start at which the run should end. */
  readonly seconds: number;
  /** The rotation gets this long even if the other jobs have used up the budget. Otherwise a slow machine would never run it. */
  readonly rotationSecondsMin: number;
  readonly cores: number;
  readonly turn: number;
  readonly ranking: Ranking;
}

export interface Schedule {
  /** The job to start at this time. Undefined if there is none any more. */
  next(nowSeconds: number): Job | undefined;
  /** Tells it how long a job took, from which it learns the speed of the machine. */
  finish(job: Job, seconds: number): void;
  readonly started: ReadonlySet<Job>;
}

export const ROTATION_SECONDS_MIN = 5 * 60;
/** This long after its budget a run ends every process, and reports what was not done as failed. CI stops a run after 90 minutes. */
export const OVERRUN_SECONDS_MAX = 45 * 60;
/** Recorded seconds of evidence that the machine is as fast as the recorded one. One small job then changes the estimate little. */
const PRIOR_SECONDS = 60;

export const isRotated = (job: Job): boolean => job.rotatesAs.length > 0;

export function createSchedule(jobs: readonly Job[], budget: Budget | undefined): Schedule {
  const required = longestFirst(budget === undefined ? jobs : jobs.filter((job) => !isRotated(job)));
  const started = new Set<Job>();
  const finished: Job[] = [];
  let takenSeconds = 0;
  let rotation: { readonly queue: Job[]; readonly endSeconds: number } | undefined;
  const slowdown = (): number => (PRIOR_SECONDS + takenSeconds) / (PRIOR_SECONDS + secondsOf(finished));

  function nextRotated(nowSeconds: number, { seconds, rotationSecondsMin, cores, turn, ranking }: Budget): Job | undefined {
    if (rotation === undefined) {
      const endSeconds = Math.max(seconds, nowSeconds + rotationSecondsMin);
      const capacitySeconds = ((endSeconds - nowSeconds) * cores) / slowdown();
      rotation = { queue: orderOf({ jobs: jobs.filter(isRotated), turn, ranking, capacitySeconds }), endSeconds };
    }
    // A job starts if half of it fits. No smaller job overtakes it, or the long ones would run less often.
    const [job] = rotation.queue;
    if (job !== undefined && nowSeconds + (job.seconds * slowdown()) / 2 <= rotation.endSeconds) return rotation.queue.shift();
    rotation.queue.length = 0;
    return undefined;
  }

  return {
    started,
    next(nowSeconds) {
      const job = required.shift() ?? (budget === undefined ? undefined : nextRotated(nowSeconds, budget));
      if (job !== undefined) started.add(job);
      return job;
    },
    finish(job, seconds) {
      finished.push(job);
      takenSeconds += seconds;
    },
  };
}
