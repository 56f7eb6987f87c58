/** How a benchmark applies the rule for warm-ups, and how its report shows them (SP23). */

import { type Progress, type RunningLoad, type WarmUp, warmUp } from "../../testnet/monitor/warm_up.ts";
import type { ClosedLoop } from "./closed_loop.ts";
import { type Figure, figure } from "./report.ts";

export interface WarmUpPlan {
  /** The bound of each warm-up. */
  readonly msMax: number;
  onEnd(warmUp: WarmUp): void;
}

export const WARM_UP_SECONDS_MAX = 60;
const STATUS_DEADLINE_MS = 20_000;

export async function warmUpBy({ msMax, onEnd }: WarmUpPlan, load: RunningLoad): Promise<WarmUp> {
  const result = await warmUp(load, { msMax, nowMs: () => performance.now() });
  onEnd(result);
  return result;
}

/** Batches over elapsed time. It is read when a block becomes final, because one block can hold a second's work. */
export const rateOf = (loop: ClosedLoop): RunningLoad => ({
  pause: loop.pause,
  read: () => loop.nextBlock().then(() => ({ work: loop.latenciesMs.length, time: performance.now() })),
});

/** For an offered load: the views and the processor time of the validators at these addresses. */
export async function readViews(urls: readonly string[]): Promise<Progress> {
  const total = { work: 0, time: 0 };
  for (const url of urls) {
    const response = await fetch(`${url}/v1/status`, { signal: AbortSignal.timeout(STATUS_DEADLINE_MS) });
    const { view, cpuMs } = (await response.json()) as { readonly view: number; readonly cpuMs: number };
    total.work += view;
    total.time += cpuMs;
  }
  return total;
}

export function warmUpFiguresOf(warmUps: readonly WarmUp[]): Figure[] {
  if (warmUps.length === 0) return [];
  const unsteady = warmUps.filter(({ isSteady }) => !isSteady).length;
  return [
    figure("longest warm-up", Math.max(...warmUps.map(({ ms }) => ms)) / 1_000, "s"),
    ...(unsteady === 0 ? [] : [figure("NOT STEADY at the end of the warm-up", unsteady, `of ${warmUps.length}`, "0")]),
  ];
}
