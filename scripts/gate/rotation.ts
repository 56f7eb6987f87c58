/** The order of the jobs that a run with a budget may leave out. Pure: it needs no knowledge of earlier runs.
 *
 *  The jobs lie on a ring, each as long as its recorded duration. Turn n starts at frac(n × STEP) of the ring and goes on while there is
 *  time. Six turns that each get as far as STEP cover the ring. STEP derives from the golden ratio, so turns that get less far still spread
 *  evenly, and the same rule serves slow machines. */

import { createHash } from "node:crypto";
import type { Ranking } from "./affected.ts";
import { isOnRing, isOnSecondRing, type Job, secondsOf } from "./jobs.ts";

export interface Rotation {
  readonly jobs: readonly Job[];
  readonly turn: number;
  readonly ranking: Ranking;
  /** The recorded seconds that this run is expected to get through. */
  readonly capacitySeconds: number;
}

/** Affected jobs get these recorded seconds, or those of the ring's longest job, even if the ring then falls behind. They get at most half
 *  of the time that way: imports do not show what a child process runs, so the rotation must go on too. */
const CHANGED_SECONDS_MIN = 600;
const STEP = 1 / (5 + (Math.sqrt(5) - 1) / 2);
const RUNS_MAX = 1_000;

/** First the jobs that a change can affect, the nearest first, then the rest of the ring, then that of the exchange's. */
export function orderOf({ jobs, turn, ranking, capacitySeconds }: Rotation): Job[] {
  const ring = ringFrom(jobs.filter(isOnFirstRing), turn);
  const secondRing = ringFrom(jobs.filter(isOnSecondRing), turn);
  const ranks = new Map(jobs.map((job) => [job, ranking(job.rotatesAs)]));
  const rank = (job: Job): number => ranks.get(job) ?? Number.POSITIVE_INFINITY;
  // Among equals, those go first that the ring would reach last.
  const candidates = [...new Set([...ring.toReversed(), ...secondRing, ...jobs])].filter((job) => Number.isFinite(rank(job)));
  const first = new Set<Job>();
  const longestSeconds = Math.max(0, ...ring.map(({ seconds }) => seconds));
  // The turn starts inside the ring's first job, and ends before a job that does not fit.
  const ringSeconds = STEP * secondsOf(ring) + (ring[0]?.seconds ?? 0) + longestSeconds;
  const assuredSeconds = Math.min(capacitySeconds / 2, Math.max(CHANGED_SECONDS_MIN, longestSeconds));
  let restSeconds = Math.max(capacitySeconds - ringSeconds, assuredSeconds);
  for (const job of candidates.sort((left, right) => rank(left) - rank(right))) {
    if (job.seconds > restSeconds) continue;
    restSeconds -= job.seconds;
    first.add(job);
  }
  return [...first, ...[...ring, ...secondRing].filter((job) => !first.has(job))];
}

const isOnFirstRing = (job: Job): boolean => isOnRing(job) && !isOnSecondRing(job);

/** The ring, from the job in which this turn starts. The order is that of a hash, so that every run samples all folders. */
function ringFrom(jobs: readonly Job[], turn: number): Job[] {
  const keyed = jobs.map((job) => ({ job, key: createHash("sha256").update(`${job.tasks[0]?.name}`).digest("hex") }));
  const ring = keyed.sort((left, right) => (left.key < right.key ? -1 : 1)).map(({ job }) => job);
  let restSeconds = ((turn * STEP) % 1) * secondsOf(ring);
  const start = ring.findIndex(({ seconds }) => {
    restSeconds -= seconds;
    return restSeconds < 0;
  });
  return [...ring.slice(start), ...ring.slice(0, start)];
}

/** How many consecutive turns cover every job of the first ring, if each gets as far on the ring as this one did. Undefined if it got nowhere. */
export function runsToCover(jobs: readonly Job[], turn: number, started: ReadonlySet<Job>): number | undefined {
  const ring = ringFrom(jobs.filter(isOnFirstRing), turn);
  const end = ring.findIndex((job) => !started.has(job));
  if (end === -1) return 1;
  const share = secondsOf(ring.slice(0, end)) / secondsOf(ring);
  const starts = [0, 1];
  for (let runs = 2; runs <= RUNS_MAX; runs++) {
    starts.push(((runs - 1) * STEP) % 1);
    starts.sort((left, right) => left - right);
    if (starts.every((start, index) => start - (starts[index - 1] ?? 0) <= share)) return runs;
  }
  return undefined;
}
