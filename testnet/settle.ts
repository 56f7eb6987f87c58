/** The end of a run's load: waits until all that was submitted is final (TN3, TN6). What nobody answered is submitted again meanwhile. A
 *  busy machine may take long, so a transaction counts as lost only when the cluster has nothing left to do, or stands still. */

import { CommandFailure } from "../node/command/failure.ts";
import type { Load } from "./load.ts";
import { type ClusterSample, describeWaiting, type Monitor } from "./monitor.ts";

export interface SettleOptions {
  readonly loads: readonly Pick<Load, "stop" | "counters">[];
  readonly monitor: Pick<Monitor, "sample" | "takeBlocks">;
  /** Transactions of the loads that are executed. */
  readonly executed: () => number;
  /** The highest height whose blocks were seen. */
  readonly heightSeen: () => number;
  /** A validator was killed: what it had not passed on may be gone. */
  readonly mayLose: boolean;
  readonly hasFailed: () => boolean;
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

/** Without anything new for so long, it is asked whether anything is still to come. */
export const SETTLE_QUIET_MS = 5_000;
/** The same as while the load runs: then the cluster stands still. */
export const SETTLE_STILL_MS = 30_000;
/** The load holds back long before so much is unfinished that this is not enough. */
export const SETTLE_MS_MAX = 180_000;
const INTERVAL_MS = 100;

/** Throws CommandFailure "liveness" when something stays unfinished, unless it may be lost. */
export async function settle(options: SettleOptions): Promise<void> {
  const ending = new AbortController();
  let answeredAtMs = Number.POSITIVE_INFINITY;
  const stopping = Promise.all(options.loads.map((load) => load.stop(ending.signal))).then(() => {
    answeredAtMs = options.nowMs();
  });
  try {
    await untilFinal(options, () => answeredAtMs);
  } finally {
    ending.abort();
    await stopping;
  }
}

async function untilFinal(options: SettleOptions, answeredAtMs: () => number): Promise<void> {
  const { monitor, executed, heightSeen, mayLose, nowMs } = options;
  const unfinished = (): number =>
    options.loads.reduce((total, { counters }) => total + counters.submitted - counters.refused, 0) - executed();
  const fromMs = nowMs();
  let last = { atMs: fromMs, executed: executed(), height: heightSeen() };
  while (unfinished() > 0 && !options.hasFailed()) {
    await options.sleep(INTERVAL_MS);
    await monitor.takeBlocks();
    if (executed() > last.executed) last = { atMs: nowMs(), executed: executed(), height: heightSeen() };
    const quietMs = nowMs() - last.atMs;
    const isOver = quietMs >= SETTLE_STILL_MS || nowMs() - fromMs >= SETTLE_MS_MAX;
    const isQuiet = Math.min(quietMs, nowMs() - answeredAtMs()) >= SETTLE_QUIET_MS;
    if (!isQuiet && !isOver) continue;
    if (mayLose && heightSeen() > last.height) return;
    const sample = await monitor.sample();
    if (!isOver && !isIdle(sample, heightSeen())) continue;
    const head = `${unfinished()} submitted transactions did not become final`;
    throw new CommandFailure("liveness", [head, ...describeWaiting(sample)].join("\n  "));
  }
}

/** Nothing waits anywhere, and we have seen all that is final. */
function isIdle({ statuses, silent, finalHeight }: ClusterSample, heightSeen: number): boolean {
  const isQuiet = [...statuses.values()].every((status) => status.waitingFor === "idle" && status.waitingTransactions === 0);
  return isQuiet && silent.size === 0 && finalHeight <= heightSeen;
}
