/** Closed loops of calls, for any client. */

import { type WarmUp, warmUp } from "../../../testnet/monitor/warm_up.ts";
import { medianOf } from "../harness.ts";
import type { Context } from "./workspace.ts";

export interface Load {
  readonly underWay: number;
  /** Rejects unless the call has succeeded. `loop` is from 0 to `underWay` − 1. */
  readonly call: (loop: number) => Promise<unknown>;
}

export interface Window {
  readonly perSecond: number;
  readonly medianMs: number;
}

export async function msOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

/** Each loop makes at least one call, and completes its last. The rate is `underWay` over the mean time of a call (Little's law), so
 *  the calls that outlast a short window do not count against it. The first failure ends all loops. */
export async function runWindow({ underWay, call }: Load, { seconds, signal }: Pick<Context, "seconds" | "signal">): Promise<Window> {
  const untilMs = performance.now() + 1_000 * seconds;
  const times: number[] = [];
  const failures: unknown[] = [];
  async function loop(index: number): Promise<void> {
    do times.push(await msOf(() => call(index)));
    while (performance.now() < untilMs && failures.length === 0 && !signal.aborted);
  }
  await Promise.all(Array.from({ length: underWay }, (_, index) => loop(index).catch((error: unknown) => failures.push(error))));
  signal.throwIfAborted();
  if (failures.length > 0) throw failures[0];
  return { perSecond: (1_000 * underWay * times.length) / times.reduce((sum, ms) => sum + ms, 0), medianMs: medianOf(times) };
}

export function warmUpUnder(load: Load, { warmUpMsMax, signal }: Context): Promise<WarmUp> {
  const progress = { work: 0, time: 0 };
  async function pause(ms: number): Promise<void> {
    progress.work += ms * (await runWindow(load, { seconds: ms / 1_000, signal })).perSecond;
    progress.time += ms;
  }
  return warmUp({ read: () => ({ ...progress }), pause }, { msMax: warmUpMsMax, nowMs: () => performance.now() });
}

/** A module's members return their failures, and a failed call must not count as a fast one. */
export async function succeeded<Result extends { readonly ok: boolean }>(call: Promise<Result>): Promise<Extract<Result, { ok: true }>> {
  const result = await call;
  if (!result.ok) throw new Error(`the call failed: ${Object(result).reason}. ${Object(result).advice ?? ""}`);
  return result as Extract<Result, { ok: true }>;
}
