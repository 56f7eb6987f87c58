/** The order of the jobs that a run with a budget may leave out. Pure: it needs no knowledge of earlier runs.
 *
 *  The jobs lie on a ring, each as long as its recorded duration. Turn n starts at frac(n × 0.618…) of the ring and goes on while there is
 *  time. The golden ratio spreads consecutive turns evenly, however far each one gets, so the same rule serves slow and fast machines. */

import { createHash } from "node:crypto";
import type { Ranking } from "./affected.ts";
import { isOnRing, type Job, secondsOf } from "./jobs.ts";

export interface Rotation {
  readonly jobs: readonly Job[];
  readonly turn: number;
  readonly ranking: Ranking;
  /** The recorded seconds that this run is expected to get through. */
  readonly capacitySeconds: number;
}

/** Affected jobs get at most this part of the time. Imports do not show what a child process runs, so the rotation must go on too. */
export const CHANGED_SHARE = 2 / 3;
const GOLDEN_STEP = (Math.sqrt(5) - 1) / 2;
const RUNS_MAX = 1_000;

/** First the jobs that a change can affect, the nearest first, then the rest of the ring. */
export function orderOf({ jobs, turn, ranking, capacitySeconds }: Rotation): Job[] {
  const ring = ringFrom(jobs.filter(isOnRing), turn);
  const ranks = new Map(jobs.map((job) => [job, ranking(job.rotatesAs)]));
  const rank = (job: Job): number => ranks.get(job) ?? Number.POSITIVE_INFINITY;
  // Among equals, those go first that the ring would reach last.
  const candidates = [...new Set([...ring.toReversed(), ...jobs])].filter((job) => Number.isFinite(rank(job)));
  const first = new Set<Job>();
  // The first job of the ring must still fit, or a long one would never run.
  let restSeconds = (capacitySeconds - (ring[0]?.seconds ?? 0)) * CHANGED_SHARE;
  for (const job of candidates.sort((left, right) => rank(left) - rank(right))) {
    if (job.seconds > restSeconds) continue;
    restSeconds -= job.seconds;
    first.add(job);
  }
  return [...first, ...ring.filter((job) => !first.has(job))];
}

/** The ring, from the job in which this turn starts. The order is that of a hash, so that every run samples all folders. */
function ringFrom(jobs: readonly Job[], turn: number): Job[] {
  const keyed = jobs.map((job) => ({ job, key: createHash("sha256").update(`${job.tasks[0]?.name}`).digest("hex") }));
  const ring = keyed.sort((left, right) => (left.key < right.key ? -1 : 1)).map(({ job }) => job);
  let restSeconds = ((turn * GOLDEN_STEP) % 1) * secondsOf(ring);
  const start = ring.findIndex(({ seconds }) => {
    restSeconds -= seconds;
    return restSeconds < 0;
  });
  return [...ring.slice(start), ...ring.slice(0, start)];
}

/** How many consecutive turns cover every job, if each gets as far on the ring as this one did. Undefined if it got nowhere. */
export function runsToCover(jobs: readonly Job[], turn: number, started: ReadonlySet<Job>): number | undefined {
  const ring = ringFrom(jobs, turn);
  const end = ring.findIndex((job) => !started.has(job));
  if (end === -1) return 1;
  const share = secondsOf(ring.slice(0, end)) / secondsOf(ring);
  const starts = [0, 1];
  for (let runs = 2; runs <= RUNS_MAX; runs++) {
    starts.push(((runs - 1) * GOLDEN_STEP) % 1);
    starts.sort((left, right) => left - right);
    if (starts.every((start, index) => start - (starts[index - 1] ?? 0) <= share)) return runs;
  }
  return undefined;
}
