/** Hands out jobs: all of them, or as many as fit a budget. Pure: the time comes in as an argument. */

import type { Ranking } from "./affected.ts";
import { isExclusive, isOnSecondRing, type Job, longestFirst, secondsOf } from "./jobs.ts";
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
  /** The started jobs that nothing may run beside. `next` never returns them: they run one by one after all others. */
  readonly exclusive: readonly Job[];
}

export const ROTATION_SECONDS_MIN = 5 * 60;
/** This long after its budget a run ends every process, and reports what was not done as failed. That is before CI stops it, after 90 minutes. */
export const OVERRUN_SECONDS_MAX = 35 * 60;
/** A rotating job may be expected to end after the budget, by half of its duration and at most this. Otherwise a slow machine would never
 *  start a long one. */
const LATE_SECONDS_MAX = 4 * 60;
/** Recorded seconds of evidence that the machine is as fast as the recorded one. One small job then changes the estimate little. */
const PRIOR_SECONDS = 60;

export const isRotated = (job: Job): boolean => job.rotatesAs.length > 0;

export function createSchedule(jobs: readonly Job[], budget: Budget | undefined): Schedule {
  const required = longestFirst(budget === undefined ? jobs : jobs.filter((job) => !isRotated(job)));
  const started = new Set<Job>();
  const exclusive: Job[] = [];
  let finishedSeconds = 0;
  let takenSeconds = 0;
  let rotation: { readonly queue: Job[]; readonly endSeconds: number } | undefined;
  /** When the jobs that were handed out are expected to have ended. */
  let busySeconds = 0;
  const slowdown = (): number => (PRIOR_SECONDS + takenSeconds) / (PRIOR_SECONDS + finishedSeconds);

  function nextRotated(nowSeconds: number, { seconds, rotationSecondsMin, cores, turn, ranking }: Budget): Job | undefined {
    if (rotation === undefined) {
      const endSeconds = Math.max(seconds, nowSeconds + rotationSecondsMin);
      const capacitySeconds = ((endSeconds - nowSeconds) * cores) / slowdown();
      rotation = { queue: orderOf({ jobs: jobs.filter(isRotated), turn, ranking, capacitySeconds }), endSeconds };
    }
    const endSeconds = rotation.endSeconds - secondsOf(exclusive) * slowdown();
    function fits(job: Job): boolean {
      const expectedSeconds = job.seconds * slowdown();
      const startSeconds = isExclusive(job) ? Math.max(nowSeconds, busySeconds) : nowSeconds;
      return startSeconds + expectedSeconds <= endSeconds + Math.min(expectedSeconds / 2, LATE_SECONDS_MAX);
    }
    // The cluster's files that no longer fit keep the second ring from starting.
    const { queue } = rotation;
    const isClusterDone = !queue.some((job) => job.work.type === "files" && !isOnSecondRing(job));
    const isDue = (job: Job): boolean => isClusterDone || !isOnSecondRing(job) || Number.isFinite(ranking(job.rotatesAs));
    const index = queue.findIndex((job) => isDue(job) && fits(job));
    return index === -1 ? undefined : queue.splice(index, 1)[0];
  }

  return {
    started,
    exclusive,
    next(nowSeconds) {
      for (;;) {
        const job = required.shift() ?? (budget === undefined ? undefined : nextRotated(nowSeconds, budget));
        if (job === undefined) return undefined;
        started.add(job);
        if (!isExclusive(job)) {
          busySeconds = Math.max(busySeconds, nowSeconds + job.seconds * slowdown());
          return job;
        }
        exclusive.push(job);
      }
    },
    finish(job, seconds) {
      finishedSeconds += job.seconds;
      takenSeconds += seconds;
    },
  };
}
