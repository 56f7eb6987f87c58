/** SIM12 with jobs that cost nothing. This file is also their worker. While the test takes no result, only the workers run jobs. */

import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { isMainThread } from "node:worker_threads";
import { JOBS_AHEAD_MAX, JobThreads, serveJobs, workersThatPay } from "../../simulator/job_threads.ts";

function square(index) {
  // Some time must pass, or no worker pays.
  for (const startedMs = performance.now(); index === 0 && performance.now() < startedMs + 2;);
  return index * index;
}

/** Has taken two results, and thereby started the workers. */
async function started(t, { death, isDying, ...plan }) {
  const worker = { file: new URL(import.meta.url), data: () => ({ death, isDying }) };
  const jobs = new JobThreads({ count: 50, threadsMax: 3, startMs: 0, run: square, worker, ...plan });
  t.teardown(() => jobs.close());
  t.strictSame([(await jobs.take()).result, (await jobs.take()).index], [0, 1]);
  return jobs;
}

async function takeAll(jobs) {
  const taken = [];
  for (let next = await jobs.take(); next !== undefined; next = await jobs.take()) taken.push([next.index, next.result]);
  return taken;
}

const squares = (from, to) => Array.from({ length: to - from }, (_, at) => [from + at, (from + at) ** 2]);

async function until(isReached) {
  while (!isReached()) await sleep(10);
}

function defineTests(t) {
  t.test("SIM12: results come in order, and the workers stop at the bound until results are taken", async (t) => {
    const jobs = await started(t, { count: 1_500 });
    await until(() => jobs.done >= JOBS_AHEAD_MAX);
    await sleep(50);
    t.ok(jobs.done <= 2 + JOBS_AHEAD_MAX, `${jobs.done} are done`);
    t.ok(jobs.threads > 1);
    t.strictSame(await takeAll(jobs), squares(2, 1_500));
  });

  t.test("SIM12: skipped jobs are dropped, whether they are done or not", async (t) => {
    const jobs = await started(t, { count: 5_000 });
    await until(() => jobs.done >= 20);
    jobs.skipTo(4_990);
    t.strictSame(await takeAll(jobs), squares(4_990, 5_000));
  });

  t.test("SIM12: a limit of time leaves no gap among the jobs, and runs at least one", async (t) => {
    const plan = { count: 2 ** 32, threadsMax: 2, startMs: 0, run: square, worker: { file: new URL(import.meta.url), data: () => 0 } };
    for (const lastsMs of [0, 300]) {
      const jobs = new JobThreads({ ...plan, lastsMs });
      const taken = await takeAll(jobs).finally(() => jobs.close());
      t.ok(taken.length > 0 && taken.every(([index, result], at) => index === at && result === at * at));
    }
  });

  for (const [death, message] of [
    ["throws", /a worker thread failed.*planted/],
    ["exits", /a worker thread failed.*exit code 0/],
  ])
    t.test(`SIM12: a worker that ${death} is a crash`, async (t) => {
      const isDying = new Int32Array(new SharedArrayBuffer(4));
      const jobs = await started(t, { death, isDying, threadsMax: 2 });
      // Until the worker has the fatal job, this thread could run that job itself.
      await until(() => Atomics.load(isDying, 0) === 1);
      await t.rejects(takeAll(jobs), { code: "crash", message });
    });

  t.test("workersThatPay: none for short work, and no more than cores or jobs", async (t) => {
    const cases = [
      [{ jobs: 0, ms: 0 }, { jobs: 1_000, ms: Infinity }, 0],
      [{ jobs: 1, ms: 1_500 }, { jobs: 19, ms: Infinity }, 0],
      [{ jobs: 10, ms: 4_000 }, { jobs: 10, ms: Infinity }, 0],
      [{ jobs: 10, ms: 4_000 }, { jobs: 90, ms: Infinity }, 2],
      [{ jobs: 10, ms: 4_000 }, { jobs: 990, ms: Infinity }, 7],
      [{ jobs: 10, ms: 4_000 }, { jobs: 2 ** 32, ms: 7_000 }, 0],
      [{ jobs: 1, ms: 60_000 }, { jobs: 3, ms: Infinity }, 2],
    ];
    for (const [done, left, workers] of cases) t.equal(workersThatPay({ threadsMax: 8, startMs: 4_000 }, done, left), workers);
  });
}

if (isMainThread) defineTests((await import("tap")).default);
else
  await serveJobs(async ({ death, isDying }) => (index) => {
    if (index === 5 && death !== undefined) Atomics.store(isDying, 0, 1);
    if (index === 5 && death === "throws") throw new Error("planted");
    if (index === 5 && death === "exits") process.exit(0);
    return square(index);
  });
