/** Warms a cluster up for one step of orders, and measures that step. */

import { setTimeout as pause } from "node:timers/promises";
import { readThreadTimes } from "../../../../scripts/bench/thread_times.ts";
import { type WarmUpPlan, warmUpBy } from "../../../../scripts/bench/warm_ups.ts";
import type { WarmUp } from "../../../../testnet/monitor/warm_up.ts";
import { createSenders } from "./clients.ts";
import { findHeldRate } from "./held_rate.ts";
import { runLoad, type SendOrder } from "./load.ts";
import { type ClientKind, type Step, type StepResult, warmUpLoadOf } from "./steps.ts";
import { describeResult, healthOf, type Venue } from "./venue.ts";

/** A cluster that takes orders: a venue, or the bare loop of `floor`. */
export interface Target {
  sendersOf(kind: ClientKind): readonly SendOrder[];
  pids(): readonly number[];
  height(): Promise<number>;
  /** Resolves when the work that a load has left behind is done. */
  settle(): Promise<void>;
  readonly signal: AbortSignal;
}

export interface Window {
  readonly seconds: number;
  /** Equal seeds give equal times of arrival. */
  readonly seed?: number;
  /** The HTTP requests of this process so far, if it counts them. */
  readonly requests?: () => number;
}

/** The next step waits this long at most for the indexes, whose catching up it would otherwise measure. */
const INDEX_WAIT = { withinMs: 10_000, lagMax: 8 } as const;

export function targetOf(venue: Venue, signal = venue.signal): Target {
  return {
    signal,
    sendersOf: createSenders(venue),
    pids: () => venue.urls.map((_, node) => venue.pidOf(node) as number),
    async height() {
      const status = await venue.rpcOf(0).status();
      if (!status.ok) throw new Error(`validator 0 gave no status: ${describeResult(status)}`);
      return status.value.executedHeight;
    },
    async settle() {
      for (const endMs = performance.now() + INDEX_WAIT.withinMs; performance.now() < endMs; await pause(200))
        if (((await healthOf(venue, 0))?.lag ?? 0) <= INDEX_WAIT.lagMax) return;
    },
  };
}

export async function warmUpStep(target: Target, step: Step, plan: WarmUpPlan): Promise<WarmUp> {
  const { signal } = target;
  const arrivals = warmUpLoadOf(step);
  let done = 0;
  const senders = target.sendersOf(step.client).map((send) => () => send().then(() => void done++));
  async function read() {
    if (arrivals.type === "closed") return { work: done, time: performance.now() };
    return { work: await target.height(), time: validatorUsOf(target) };
  }
  let result: WarmUp = { ms: 0, isSteady: false };
  async function lead(): Promise<void> {
    result = await warmUpBy(plan, { read, pause: (ms) => pause(ms, undefined, { signal }) });
  }
  await runLoad(senders, { arrivals, seconds: 0, signal, lead });
  await target.settle();
  return result;
}

export async function runStep(target: Target, { client, arrivals, keys }: Step, window: Window): Promise<StepResult> {
  const { seconds, seed } = window;
  const { signal } = target;
  const senders = target.sendersOf(client).slice(0, keys);
  let orderCount = 0;
  const counted = senders.map((send) => () => {
    orderCount++;
    return send();
  });
  const usage = async () => ({ height: await target.height(), us: validatorUsOf(target), requests: window.requests?.() ?? Number.NaN });
  // A client reads the genesis with its first order, which is no cost of an order.
  await Promise.allSettled(senders.map((send) => send()));
  const before = await usage();
  const result = await (arrivals.type === "held"
    ? findHeldRate((perSecond) => runLoad(counted, { arrivals: { type: "random", perSecond }, seconds: seconds / 2, signal }))
    : runLoad(counted, { arrivals, seconds, seed, signal }));
  const after = await usage();
  await target.settle();
  const blocks = after.height - before.height;
  const usOver = (count: number): number | null => (after.us === 0 ? null : (after.us - before.us) / count);
  return {
    ...result,
    requests: (after.requests - before.requests) / orderCount,
    blocks: blocks / orderCount,
    validatorUs: usOver(orderCount),
    viewMs: usOver(1_000 * blocks),
  };
}

/** The mean processor time of a validator so far, or 0 without Linux's /proc. */
function validatorUsOf(target: Target): number {
  const pids = target.pids();
  const threads = pids.flatMap((pid) => [...(readThreadTimes(pid)?.values() ?? [])]);
  return threads.reduce((sum, { us }) => sum + us, 0) / pids.length;
}
