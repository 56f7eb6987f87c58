/** Runs the jobs of a schedule side by side. Many jobs mostly wait for timers or a cluster, so spare workers take a job while a core is idle. */

import { cpus } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Job } from "./jobs.ts";
import type { Schedule } from "./schedule.ts";

export interface Workers {
  readonly count: number;
  readonly spare: number;
  readonly run: (job: Job) => Promise<void>;
  /** Waits a moment, and resolves to whether a core was idle meanwhile. */
  readonly isCoreIdle: () => Promise<boolean>;
}

const SAMPLE_MS = 1_000;
const IDLE_CORES_MIN = 0.7;

export async function runSchedule(schedule: Schedule, { count, spare, run, isCoreIdle }: Workers): Promise<void> {
  let isOver = false;
  async function runNext(): Promise<void> {
    const startedMs = performance.now();
    const job = schedule.next(startedMs / 1_000);
    if (job === undefined) {
      isOver = true;
      return;
    }
    await run(job);
    schedule.finish(job, (performance.now() - startedMs) / 1_000);
  }
  async function work(): Promise<void> {
    while (!isOver) await runNext();
  }
  // Spare workers look one after the other, so that one idle core starts one job.
  let looking = Promise.resolve(false);
  async function workWhileIdle(): Promise<void> {
    while (!isOver) {
      looking = looking.then(() => !isOver && isCoreIdle());
      if (await looking) await runNext();
    }
  }
  await Promise.all([...Array.from({ length: count }, work), ...Array.from({ length: spare }, workWhileIdle)]);
}

export async function isCoreIdle(): Promise<boolean> {
  const idleCores = watchIdleCores();
  await sleep(SAMPLE_MS);
  return idleCores() >= IDLE_CORES_MIN;
}

/** The returned function gives the mean number of idle cores of the machine since this call. */
export function watchIdleCores(): () => number {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const [beforeMs, startedMs] = [idleMs(), performance.now()];
  return () => (idleMs() - beforeMs) / (performance.now() - startedMs);
}
