/** SIM12 Runs numbered jobs on this thread and on worker threads, and returns their results in order. Each thread takes the next number
 *  from a shared counter, so no thread waits for another one to hand out work. Threads end with their process, whatever ends it. */

import { setImmediate } from "node:timers/promises";
import { parentPort, Worker, workerData } from "node:worker_threads";
import { saveCompileCache } from "../command/compile_cache.ts";
import { CommandFailure } from "../command/failure.ts";
import { assert } from "../types/assert.ts";

export interface JobPlan<Result> {
  /** The jobs are numbered from 0. */
  readonly count: number;
  /** No job begins after this time. */
  readonly lastsMs: number | undefined;
  /** The most threads, this one included. */
  readonly threadsMax: number;
  /** How long a worker takes to start. */
  readonly startMs: number;
  /** Runs a job on this thread. The result must depend on the number alone, and survive `structuredClone`. */
  readonly run: (index: number) => Result;
  /** The file must call `serveJobs`, which gets `data`. */
  readonly worker: { readonly file: URL; readonly data: () => unknown };
}

/** How many jobs may be done while an earlier result has not been taken. */
export const JOBS_AHEAD_MAX = 1_024;

/** Positions in the shared counters: the next job that a thread will run, and the next whose result will be taken. */
const NEXT_TO_RUN = 0;
const NEXT_TO_TAKE = 1;

interface WorkerData {
  readonly counters: BigInt64Array;
  readonly count: number;
  readonly data: unknown;
}

export class JobThreads<Result> {
  readonly #plan: JobPlan<Result>;
  readonly #counters = new BigInt64Array(new SharedArrayBuffer(2 * BigInt64Array.BYTES_PER_ELEMENT));
  readonly #results = new Map<number, Result>();
  readonly #workers: Worker[] = [];
  readonly #helpers = new Set<Worker>();
  readonly #endMs: number;
  #count: number;
  #ownJobs = 0;
  #ownMs = 0;
  #death: CommandFailure | undefined;
  #wake = (): void => undefined;

  constructor(plan: JobPlan<Result>) {
    this.#plan = plan;
    this.#count = plan.count;
    this.#endMs = performance.now() + (plan.lastsMs ?? Number.POSITIVE_INFINITY);
  }

  /** The jobs that are done or skipped, in any order. */
  get done(): number {
    return this.#read(NEXT_TO_TAKE) + this.#results.size;
  }

  /** The threads that have run a job. */
  get threads(): number {
    return 1 + this.#helpers.size;
  }

  /** The next result in order, or undefined after the last. Throws CommandFailure "crash" if a worker has died. */
  async take(): Promise<{ readonly index: number; readonly result: Result } | undefined> {
    const index = this.#read(NEXT_TO_TAKE);
    for (;;) {
      // The workers' messages arrive only while this thread is idle.
      await setImmediate();
      if (this.#death !== undefined) throw this.#death;
      const next = this.#read(NEXT_TO_RUN);
      if (next > 0 && performance.now() >= this.#endMs) this.#count = Math.min(this.#count, next);
      if (index >= this.#count) return undefined;
      if (this.#results.has(index)) break;
      if (next < Math.min(this.#count, index + JOBS_AHEAD_MAX)) this.#runOne();
      else await new Promise<void>((resolve) => (this.#wake = resolve));
    }
    const result = this.#results.get(index) as Result;
    this.skipTo(index + 1);
    return { index, result };
  }

  /** Drops the jobs before `index`. */
  skipTo(index: number): void {
    for (const done of this.#results.keys()) if (done < index) this.#results.delete(done);
    for (let next = this.#read(NEXT_TO_RUN); next < index; next = this.#read(NEXT_TO_RUN))
      Atomics.compareExchange(this.#counters, NEXT_TO_RUN, BigInt(next), BigInt(index));
    Atomics.store(this.#counters, NEXT_TO_TAKE, BigInt(index));
    Atomics.notify(this.#counters, NEXT_TO_TAKE);
  }

  /** Ends the workers, in the middle of a job too. */
  close(): void {
    for (const worker of this.#workers.splice(0)) worker.terminate().catch((error: unknown) => this.#noteDeath(String(error)));
  }

  #read(position: number): number {
    return Number(Atomics.load(this.#counters, position));
  }

  #runOne(): void {
    const index = claim(this.#counters);
    if (index >= this.#count) return;
    const left = { jobs: this.#count - index, ms: this.#endMs - performance.now() };
    const wanted = workersThatPay(this.#plan, { jobs: this.#ownJobs, ms: this.#ownMs }, left);
    if (this.#workers.length < wanted) saveCompileCache();
    while (this.#workers.length < wanted) this.#startWorker();
    const startedMs = performance.now();
    this.#results.set(index, this.#plan.run(index));
    this.#ownJobs++;
    this.#ownMs += performance.now() - startedMs;
  }

  #startWorker(): void {
    const { file, data } = this.#plan.worker;
    const given: WorkerData = { counters: this.#counters, count: this.#count, data: data() };
    const worker = new Worker(file, { workerData: given });
    this.#workers.push(worker);
    worker.on("message", ({ index, result }: { readonly index: number; readonly result: Result }) => {
      this.#helpers.add(worker);
      if (index >= this.#read(NEXT_TO_TAKE)) this.#results.set(index, result);
      this.#wake();
    });
    for (const event of ["error", "messageerror"]) worker.on(event, (error: Error) => this.#noteDeath(error.stack ?? String(error)));
    worker.on("exit", (code) => this.#noteDeath(`it ended with exit code ${code}`));
  }

  #noteDeath(why: string): void {
    this.#death ??= new CommandFailure("crash", `a worker thread failed, so there is no verdict; --cores 1 runs without one: ${why}`);
    this.#wake();
  }
}

type Amount = Readonly<Record<"jobs" | "ms", number>>;

/** Each worker must find work for twice the time of its start. Half a start of what is done counts as the compiler's warm-up. */
export function workersThatPay({ threadsMax, startMs }: Pick<JobPlan<unknown>, "threadsMax" | "startMs">, done: Amount, left: Amount) {
  if (done.jobs === 0) return 0;
  const leftMs = Math.min(left.ms, (left.jobs * (done.ms - startMs / 2)) / done.jobs);
  return Math.max(0, Math.min(threadsMax - 1, left.jobs - 1, Math.floor(leftMs / (2 * startMs))));
}

/** The worker's side. `prepare` gets the plan's data, and returns what runs a job. */
export async function serveJobs<Data>(prepare: (data: Data) => Promise<(index: number) => unknown>): Promise<void> {
  assert(parentPort !== null, "only a worker thread serves jobs");
  const { counters, count, data } = workerData as WorkerData;
  // A listener keeps the thread alive after its last job, so that every exit is a failure.
  parentPort.on("message", () => undefined);
  const run = await prepare(data as Data);
  const nextToTake = (): bigint => Atomics.load(counters, NEXT_TO_TAKE);
  for (let index = claim(counters); index < count; index = claim(counters)) {
    for (let taken = nextToTake(); index >= Number(taken) + JOBS_AHEAD_MAX; taken = nextToTake())
      Atomics.wait(counters, NEXT_TO_TAKE, taken);
    parentPort.postMessage({ index, result: run(index) });
    // What the job has printed leaves only while this thread is idle.
    await setImmediate();
  }
}

const claim = (counters: BigInt64Array): number => Number(Atomics.add(counters, NEXT_TO_RUN, 1n));
