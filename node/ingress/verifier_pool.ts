/** Verifies transactions' Ed25519 signatures and seals on worker threads, off the consensus loop. It takes every job: signature_workers.ts
 *  bounds them.
 *
 *  A few signatures that arrive while the workers are idle are checked on the main thread, since waking a worker costs more. Workers start
 *  with the first larger arrival, so a quiet validator pays nothing (V6). While a worker starts, or after it has died or missed its
 *  deadline, checks run on the main thread in small portions. That computes no decryption shares, so the replica computes them itself.
 *
 *  A signature goes to the worker that owns its key, and jobs get their results in the order in which they were started (ET4). Urgent jobs
 *  have their own ring, and overtake (W7). With an admission thread, this file runs there, and "main thread" means that thread (W16).
 *
 *  A *seal* is an encrypted transaction's proof of well-formedness, and a *seed task* combines the validators' shares to decrypt one.
 *  *Tables* are precomputed for keys that sign often, and each key's table lives in one worker, its *owner*. The *admission thread* is an
 *  optional thread that takes this work off the consensus loop. */

import { Worker } from "node:worker_threads";
import { messageOf } from "../../command/failure.ts";
import { assert } from "../../types/assert.ts";
import { LABEL_BYTES, SEALED_SIZE_CLASS_MAX, sealedBytesOf } from "../../types/sealing/envelope.ts";
import {
  bytesOf,
  type CheckOutcome,
  costOf,
  hasCheckSizes,
  INVALID,
  isSealCheck,
  isSeedTask,
  openRing,
  RING_BYTES,
  RING_SLOTS,
  SEALED_CHECK_BYTES_MAX,
  type SignatureRing,
  SLOT_CHECKS_MAX,
  VALID,
  WORKER_READY,
  type WorkerCheck,
  type WorkerData,
} from "./signature_ring.ts";
import { createTableSetup, TableState } from "./table_state.ts";
import type { OnVerdicts, Urgency, VerifierPool, VerifierPoolOptions } from "./verifiers.ts";

assert(LABEL_BYTES + sealedBytesOf(SEALED_SIZE_CLASS_MAX) <= SEALED_CHECK_BYTES_MAX, "the check of the largest sealed part fits a slot");

const DEADLINE_PARTS = 4;

interface Job {
  readonly number: number;
  readonly verdicts: CheckOutcome[];
  missing: number;
  readonly done: OnVerdicts;
}

interface Item {
  readonly check: WorkerCheck;
  readonly job: Job;
  readonly index: number;
}

interface Lane {
  readonly ring: SignatureRing;
  nextSlot: number;
  /** The slots whose results were delivered, counted like `finishedCount`. */
  collectedCount: number;
  /** Batches in flight, oldest first. */
  readonly batches: { readonly slot: number; readonly items: readonly Item[] }[];
}

interface Thread {
  /** A restarted thread keeps its index, and so its keys. */
  readonly index: number;
  readonly worker: Worker;
  readonly lanes: Record<Urgency, Lane>;
  isReady: boolean;
  watchdog: ReturnType<typeof setTimeout> | undefined;
  /** When the deadline of its oldest batch began. */
  sinceMs: number;
}

/** Up to this many signatures that arrive in one turn are checked on the main thread (V6). */
const ALONE_MAX = 6;
/** The cost budget for checks on the main thread in one turn: about 1.5 ms, which one seal may exceed. */
const IN_LOOP_COST = 32;
/** For so long after a larger arrival, small ones go to the workers too (V6). */
const QUIET_MS = 100;
const URGENCIES = ["urgent", "ordinary"] as const;
const RESTART_MS_MIN = 100;
const RESTART_MS_MAX = 30_000;
/** The threads hold no state worth a large heap. */
const RESOURCE_LIMITS = { maxOldGenerationSizeMb: 48, maxYoungGenerationSizeMb: 4 };

export function createVerifierPool(options: VerifierPoolOptions): VerifierPool {
  const threads = new Set<Thread>();
  const tables = tablesOf(options);
  /** Started jobs whose callers have no results yet, oldest first. */
  const jobs: Record<Urgency, Job[]> = { urgent: [], ordinary: [] };
  const queues: Record<Urgency, Item[]> = { urgent: [], ordinary: [] };
  const waitingCount = (): number => queues.urgent.length + queues.ordinary.length;
  /** Checks from threads that died. They run on the main thread, in case the batch itself killed the worker. */
  const orphans: Item[] = [];
  const counts = { worker: 0, inline: 0 };
  let jobCount = 0;
  let crowdedAtMs = Number.NEGATIVE_INFINITY;
  let waitingBytes = 0;
  let isFlushDue = false;
  let isStopped = false;
  let startedCount = 0;
  let restartMs = RESTART_MS_MIN;
  const restarts = new Set<ReturnType<typeof setTimeout>>();

  function enqueue(checks: readonly WorkerCheck[], done: OnVerdicts, urgency: Urgency): void {
    if (checks.length === 0) return done([]);
    const verdicts = new Array<CheckOutcome>(checks.length).fill(INVALID);
    const job: Job = { number: jobCount++, verdicts, missing: checks.length, done };
    jobs[urgency].push(job);
    for (const [index, check] of checks.entries()) {
      const item = { check, job, index };
      if (!hasCheckSizes(check)) settle(item, INVALID);
      else {
        queues[urgency].push(item);
        waitingBytes += bytesOf(check);
      }
    }
    scheduleFlush();
  }

  function startThread(index: number): void {
    const ringMemory = new SharedArrayBuffer(RING_BYTES);
    const urgentMemory = new SharedArrayBuffer(RING_BYTES);
    const workerData: WorkerData = { ringMemory, urgentMemory, index, tables: tables?.setup, busyUs: options.busyCells?.[index] };
    const worker = new Worker(options.workerFile, { name: "verifier", workerData, resourceLimits: RESOURCE_LIMITS });
    const lanes = { urgent: laneOf(urgentMemory), ordinary: laneOf(ringMemory) };
    const thread: Thread = { index, worker, lanes, isReady: false, watchdog: undefined, sinceMs: 0 };
    threads.add(thread);
    worker.unref();
    worker.on("message", (message: unknown) => onMessage(thread, message));
    worker.on("error", (error: unknown) => onDeath(thread, messageOf(error)));
    worker.on("exit", (code: number) => onDeath(thread, `exit code ${code}`));
  }

  function onMessage(thread: Thread, message: unknown): void {
    if (typeof message === "string") options.onEvent({ code: "tablesOff", detail: message });
    if (!threads.has(thread)) return;
    if (message === WORKER_READY) {
      thread.isReady = true;
      options.onEvent({ code: "started", detail: `${threads.size} of ${options.count} signature workers run` });
    }
    collect(thread);
    flush();
  }

  /** A caller may poll when it gets its results. That collects later slots and refills this one, so all of a slot is read first. */
  function collect(thread: Thread): void {
    for (const urgency of URGENCIES) {
      const lane = thread.lanes[urgency];
      for (const finishedCount = lane.ring.finishedCount(); ((finishedCount - lane.collectedCount) | 0) > 0;) {
        const batch = lane.batches.shift();
        if (batch === undefined) return onDeath(thread, "answered out of order");
        lane.collectedCount = (lane.collectedCount + 1) | 0;
        restartMs = RESTART_MS_MIN;
        watch(thread);
        const verdicts = batch.items.map((_, index) => lane.ring.verdict(batch.slot, index));
        for (const [index, item] of batch.items.entries()) settle(item, verdicts[index] as CheckOutcome);
      }
    }
  }

  function poll(): void {
    let hasReadyThread = false;
    for (const thread of threads) {
      hasReadyThread ||= thread.isReady;
      collect(thread);
    }
    // A backlog for the main thread must leave turns to the event loop.
    if (hasReadyThread && orphans.length === 0) flush();
  }

  /** (Re)arms the deadline of the oldest batch in flight. The deadline runs in several parts: if the process was paused, so was the
   *  thread, or its result is queued behind this timer. A pause of any length counts as one part. */
  function watch(thread: Thread, parts = DEADLINE_PARTS): void {
    clearTimeout(thread.watchdog);
    thread.watchdog = undefined;
    if (batchCountOf(thread) === 0) return;
    if (parts === DEADLINE_PARTS) thread.sinceMs = performance.now();
    thread.watchdog = setTimeout(() => {
      if (parts > 1) watch(thread, parts - 1);
      else onDeath(thread, `no answer within ${options.batchDeadlineMs} ms`);
    }, options.batchDeadlineMs / DEADLINE_PARTS);
  }

  function onDeath(thread: Thread, reason: string): void {
    if (!threads.delete(thread) || isStopped) return;
    for (const urgency of URGENCIES) for (const batch of thread.lanes[urgency].batches) orphans.push(...batch.items);
    void stopThread(thread);
    tables?.setTableCount(thread.index, 0);
    const handle = setTimeout(() => {
      restarts.delete(handle);
      startThread(thread.index);
    }, restartMs);
    restarts.add(handle);
    options.onEvent({
      code: "died",
      detail: `signature worker died (${reason}); checks run on the main thread, restart in ${restartMs} ms`,
    });
    restartMs = Math.min(2 * restartMs, RESTART_MS_MAX);
    scheduleFlush();
  }

  /** One flush for all checks of a turn of the event loop. */
  function scheduleFlush(): void {
    if (isFlushDue) return;
    isFlushDue = true;
    setImmediate(() => {
      isFlushDue = false;
      if (!isStopped) flush();
    });
  }

  function flush(): void {
    checkInLoop(orphans.splice(0, countWithin(orphans)));
    if (orphans.length > 0) scheduleFlush();
    if (waitingCount() === 0) return;
    const isFew = isAlone();
    while (!isFew && startedCount < options.count) startThread(startedCount++);
    const ready = isFew ? [] : [...threads].filter(({ isReady }) => isReady);
    for (const urgency of URGENCIES) {
      if (ready.length > 0) distribute(ready, urgency);
      else {
        const taken = queues[urgency].splice(0, countWithin(queues[urgency]));
        for (const { check } of taken) waitingBytes -= bytesOf(check);
        checkInLoop(taken);
      }
    }
    if (ready.length === 0 && waitingCount() > 0) scheduleFlush();
  }

  /** Whether the queue is small enough for the main thread. Seals never are: only workers compute shares, and a seal costs as much as a
   *  wake-up (V6). */
  function isAlone(): boolean {
    if (waitingCount() > ALONE_MAX) {
      crowdedAtMs = performance.now();
      return false;
    }
    for (const thread of threads) if (batchCountOf(thread) > 0) return false;
    return (
      performance.now() - crowdedAtMs >= QUIET_MS && !URGENCIES.some((urgency) => queues[urgency].some(({ check }) => "sealed" in check))
    );
  }

  /** A signature goes to its key's owner. Other checks, and those whose owner is full or dead, go to the first thread with room (ET4). */
  function distribute(ready: readonly Thread[], urgency: Urgency): void {
    const waiting = queues[urgency];
    const router = tables?.isRouting === true ? tables : undefined;
    while (waiting.length > 0) {
      const open = ready.filter(({ lanes }) => lanes[urgency].batches.length < RING_SLOTS);
      const [first] = open;
      if (first === undefined) return;
      const groups = Map.groupBy(waiting.splice(0, SLOT_CHECKS_MAX * (router?.setup.ownerCount ?? 1)), ({ check }) => {
        const owner = "sealed" in check ? undefined : router?.ownerOf(check.publicKey);
        return open.find(({ index }) => index === owner) ?? first;
      });
      for (const [thread, items] of groups) waiting.unshift(...dispatch(thread, thread.lanes[urgency], items));
    }
  }

  /** Fills one slot, and returns the items that did not fit. */
  function dispatch(thread: Thread, lane: Lane, items: Item[]): Item[] {
    const slot = lane.nextSlot;
    const checks = items.map(({ check }) => check);
    const taken = items.splice(0, lane.ring.fill(slot, checks));
    for (const { check } of taken) waitingBytes -= bytesOf(check);
    counts.worker += taken.length;
    lane.nextSlot = (slot + 1) % RING_SLOTS;
    lane.batches.push({ slot, items: taken });
    // A thread can sleep on only one counter, so the ordinary ring wakes it for both rings.
    thread.lanes.ordinary.ring.wake();
    if (batchCountOf(thread) === 1) watch(thread);
    return items;
  }

  /** A job waits for earlier ones, or one sender's transactions could overtake each other when their batches span several threads. */
  function settle({ job, index }: Item, result: CheckOutcome): void {
    job.verdicts[index] = result;
    job.missing -= 1;
    if (job.missing > 0) return;
    for (let next = takeFinished(jobs); next !== undefined; next = takeFinished(jobs)) next.done(next.verdicts);
  }

  function checkInLoop(items: readonly Item[]): void {
    counts.inline += items.length;
    for (const item of items) settle(item, isValidInline(item.check, options) ? VALID : INVALID);
  }

  async function stop(): Promise<void> {
    isStopped = true;
    for (const handle of restarts) clearTimeout(handle);
    const stopping = [...threads].map(stopThread);
    threads.clear();
    await Promise.all(stopping);
  }

  return {
    enqueue,
    counts,
    poll,
    tables,
    get waiting() {
      return { count: waitingCount() + orphans.length, bytes: waitingBytes };
    },
    silentMs: () => Math.max(0, ...[...threads].map(silentMsOf)),
    stop,
  };
}

/** A seed task reports failure here, and the replica then combines the shares itself (SP15). */
function isValidInline(check: WorkerCheck, { checkSeal, verifyEd25519 }: VerifierPoolOptions): boolean {
  if (isSeedTask(check)) return false;
  return isSealCheck(check) ? checkSeal?.(check) === true : verifyEd25519(check.publicKey, check.message, check.signature);
}

function tablesOf({ tableSetup, hasTables, count }: VerifierPoolOptions): TableState | undefined {
  if (tableSetup !== undefined) return new TableState(tableSetup);
  return hasTables === true && count > 0 ? new TableState(createTableSetup(count)) : undefined;
}

/** On Deno, `terminate` does not end a thread that waits for its ring (TH13). */
function stopThread({ watchdog, worker, lanes }: Thread): Promise<number> {
  clearTimeout(watchdog);
  lanes.ordinary.ring.stop();
  lanes.ordinary.ring.wake();
  return worker.terminate();
}

/** For how long the thread has had checks and finished none. A finished result counts even if the main thread has not read it yet. */
function silentMsOf(thread: Thread): number {
  const isCollected = Object.values(thread.lanes).every(({ ring, collectedCount }) => ring.finishedCount() === collectedCount);
  return batchCountOf(thread) > 0 && isCollected ? performance.now() - thread.sinceMs : 0;
}

const laneOf = (memory: SharedArrayBuffer): Lane => ({ ring: openRing(memory), nextSlot: 0, collectedCount: 0, batches: [] });

const batchCountOf = ({ lanes }: Thread): number => lanes.urgent.batches.length + lanes.ordinary.batches.length;

/** An ordinary job also waits for earlier urgent ones. Otherwise a trader's new order could overtake its earlier `cancelAll`, and be
 *  cancelled by it (FE6). */
function takeFinished({ urgent, ordinary }: Record<Urgency, Job[]>): Job | undefined {
  if (urgent[0]?.missing === 0) return urgent.shift();
  const next = ordinary[0];
  return next?.missing === 0 && next.number < (urgent[0]?.number ?? Number.POSITIVE_INFINITY) ? ordinary.shift() : undefined;
}

/** How many of `items` the main thread checks in one turn. */
function countWithin(items: readonly Item[]): number {
  let cost = 0;
  let count = 0;
  while (count < items.length && cost < IN_LOOP_COST) cost += costOf((items[count++] as Item).check);
  return count;
}
