/** Waits at the end of a run until everything submitted is final (TN3, TN6), and resubmits what was not answered. A busy machine may be
 *  slow, so a transaction counts as lost only when the cluster is idle or stalled. */

import type { Load } from "../load/load.ts";
import { type ClusterSample, describeWaiting, type Monitor } from "../monitor/monitor.ts";
import { CheckFailure } from "../verdict/failures.ts";

export interface SettleOptions {
  readonly loads: readonly Pick<Load, "stop" | "counters">[];
  readonly monitor: Pick<Monitor, "sample" | "takeBlocks">;
  /** The number of the loads' transactions that have been executed. */
  readonly executed: () => number;
  /** The highest height whose blocks were seen. */
  readonly heightSeen: () => number;
  /** So many transactions may be missing, because a killed validator had not passed them on. */
  readonly lostMax: number;
  readonly hasFailed: () => boolean;
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

/** After this long without progress, the cluster is checked for being idle. */
export const SETTLE_QUIET_MS = 5_000;
/** After this long without progress the cluster counts as stalled, as it does under load. */
export const SETTLE_STALLED_MS = 30_000;
/** The load holds back long before its backlog would need more than this. */
export const SETTLE_MS_MAX = 180_000;
const INTERVAL_MS = 100;

/** Throws CommandFailure "liveness" when something stays unfinished, unless it may be lost. Resolves with the number of those. */
export async function settle(options: SettleOptions): Promise<number> {
  const ending = new AbortController();
  let answeredAtMs = Number.POSITIVE_INFINITY;
  const stopping = Promise.all(options.loads.map((load) => load.stop(ending.signal))).then(() => {
    answeredAtMs = options.nowMs();
  });
  try {
    return await untilFinal(options, () => answeredAtMs);
  } finally {
    ending.abort();
    await stopping;
  }
}

async function untilFinal(options: SettleOptions, answeredAtMs: () => number): Promise<number> {
  const { monitor, executed, heightSeen, lostMax, nowMs } = options;
  const unfinished = (): number =>
    options.loads.reduce((total, { counters }) => total + counters.submitted - counters.refused, 0) - executed();
  const fromMs = nowMs();
  let last = { atMs: fromMs, executed: executed(), height: heightSeen() };
  while (unfinished() > 0 && !options.hasFailed()) {
    await options.sleep(INTERVAL_MS);
    await monitor.takeBlocks();
    if (executed() > last.executed) last = { atMs: nowMs(), executed: executed(), height: heightSeen() };
    const quietMs = nowMs() - last.atMs;
    const isOver = quietMs >= SETTLE_STALLED_MS || nowMs() - fromMs >= SETTLE_MS_MAX;
    const isQuiet = Math.min(quietMs, nowMs() - answeredAtMs()) >= SETTLE_QUIET_MS;
    if (!isQuiet && !isOver) continue;
    if (unfinished() <= lostMax && heightSeen() > last.height) return unfinished();
    const sample = await monitor.sample();
    if (!isOver && !isIdle(sample, heightSeen())) continue;
    const head = `${unfinished()} submitted transactions did not become final`;
    throw new CheckFailure("everyTransactionAnswered", "liveness", [head, ...describeWaiting(sample)].join("\n  "));
  }
  return 0;
}

/** True if no validator has anything pending and all final blocks have been seen. */
function isIdle({ statuses, silent, finalHeight }: ClusterSample, heightSeen: number): boolean {
  const isQuiet = [...statuses.values()].every((status) => status.waitingFor === "idle" && status.waitingTransactions === 0);
  return isQuiet && silent.size === 0 && finalHeight <= heightSeen;
}
