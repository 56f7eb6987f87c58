/** Sends orders in a closed loop or at random times, and times each from when it was due until its caller has the result. */

import { hash } from "node:crypto";
import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";

/** Signs and sends one order of a key. Rejects unless it was placed. */
export type SendOrder = () => Promise<void>;

export type Arrivals =
  /** Each key has `turns` under way, and each turn sends `orders` at once. */
  | { readonly type: "closed"; readonly turns: number; readonly orders: number }
  /** A Poisson process over all keys. */
  | { readonly type: "random"; readonly perSecond: number }
  /** One order at a time, each after a pause in which the chain comes to rest. */
  | { readonly type: "idle" };

export interface LoadResult {
  readonly perSecond: number;
  /** Null without any result. */
  readonly medianMs: number | null;
  readonly p99Ms: number | null;
  /** This process's processor time for each order. */
  readonly clientUs: number;
  /** Orders that failed, or were not sent because too many were under way. */
  readonly failed: number;
  readonly firstFailure: string | undefined;
}

export interface LoadPlan {
  readonly arrivals: Arrivals;
  readonly seconds: number;
  readonly signal: AbortSignal;
  /** Decides the times of random arrivals. Default: a new one. */
  readonly seed?: number | undefined;
  /** The load runs unmeasured until this resolves. Default: for a second. */
  readonly lead?: () => Promise<unknown>;
}

const LEAD_MS = 1_000;
const IDLE_PAUSE_MS = 400;
const UNDER_WAY_MAX = 16_384;
/** A timer is up to this late by itself. Lateness beyond it comes from a busy client, and counts. */
const TIMER_MS = 1.5;
/** Times are counted in buckets, so that a long run takes no more memory. */
const BUCKETS = { perMs: 10, count: 600_000 } as const;

/** The rate counts results within the measured time. The times are those of the orders that were due in it, however late they end. */
export async function runLoad(senders: readonly SendOrder[], plan: LoadPlan): Promise<LoadResult> {
  const { arrivals, seconds, signal, seed = Math.random(), lead = () => pause(LEAD_MS, undefined, { signal }) } = plan;
  const buckets = new Uint32Array(BUCKETS.count);
  const run = { isMeasuring: false, isOver: false, underWay: 0, done: 0, failed: 0, firstFailure: undefined as string | undefined };

  async function send(key: number, dueMs = performance.now()): Promise<void> {
    const isTimed = run.isMeasuring;
    run.underWay++;
    try {
      if (run.underWay > UNDER_WAY_MAX) throw new Error("too many orders are under way");
      await (senders[key % senders.length] as SendOrder)();
      if (run.isMeasuring) run.done++;
      const bucket = Math.min(BUCKETS.count - 1, Math.round(BUCKETS.perMs * (performance.now() - dueMs)));
      if (isTimed) buckets[bucket] = (buckets[bucket] as number) + 1;
    } catch (error) {
      run.failed++;
      run.firstFailure ??= String(error);
      // A loop whose orders fail at once must let timers run.
      if (arrivals.type === "closed") await pause(10);
    } finally {
      run.underWay--;
    }
  }

  const loops = startLoops(arrivals, { keys: senders.length, seed, send, isOver: () => run.isOver });
  let measured: { readonly ms: number; readonly us: number };
  try {
    await Promise.all([lead(), loops.started]);
    const [startMs, startUsage] = [performance.now(), process.cpuUsage()];
    run.isMeasuring = true;
    await pause(1_000 * seconds, undefined, { signal });
    const { user, system } = process.cpuUsage(startUsage);
    measured = { ms: performance.now() - startMs, us: user + system };
  } finally {
    Object.assign(run, { isMeasuring: false, isOver: true });
  }
  await loops.ended;
  while (run.underWay > 0) await pause(20, undefined, { signal });
  const { done, failed, firstFailure } = run;
  const times = { medianMs: quantileOf(buckets, 0.5), p99Ms: quantileOf(buckets, 0.99) };
  return { perSecond: (1_000 * done) / measured.ms, ...times, clientUs: measured.us / done, failed, firstFailure };
}

interface Loop {
  readonly keys: number;
  readonly seed: number;
  send(key: number, dueMs?: number): Promise<void>;
  isOver(): boolean;
}

/** `started`: every turn of a closed loop has had one result, so each client has connected. */
function startLoops(
  arrivals: Arrivals,
  { keys, seed, send, isOver }: Loop,
): { readonly started?: Promise<unknown>; readonly ended: Promise<unknown> } {
  if (arrivals.type === "closed") {
    const turnOf = (key: number) =>
      arrivals.orders === 1 ? send(key) : Promise.all(Array.from({ length: arrivals.orders }, () => send(key)));
    const firsts = Array.from({ length: keys * arrivals.turns }, (_, key) => turnOf(key));
    const loops = firsts.map(async (first, key) => {
      for (await first; !isOver();) await turnOf(key);
    });
    return { started: Promise.all(firsts), ended: Promise.all(loops) };
  }
  async function idle(): Promise<void> {
    for (let key = 0; !isOver(); key++) await send(key).then(() => pause(IDLE_PAUSE_MS));
  }
  async function random(perSecond: number): Promise<void> {
    const uniformAt = (index: number): number => hash("sha256", `${seed} ${index}`, "buffer").readUInt32LE() / 2 ** 32;
    const gapMs = (index: number): number => (-1_000 * Math.log(1 - uniformAt(index))) / perSecond;
    for (let key = 0, dueMs = performance.now(); !isOver(); await pause(Math.max(0, dueMs - performance.now())))
      for (const nowMs = performance.now(); dueMs <= nowMs; dueMs += gapMs(key)) void send(key++, Math.min(nowMs, dueMs + TIMER_MS));
  }
  return { ended: arrivals.type === "idle" ? idle() : random(arrivals.perSecond) };
}

function quantileOf(buckets: Uint32Array, part: number): number | null {
  let left = Math.ceil(part * buckets.reduce((sum, count) => sum + count, 0));
  if (left === 0) return null;
  const bucket = buckets.findIndex((count) => {
    left -= count;
    return left <= 0;
  });
  return bucket / BUCKETS.perMs;
}
