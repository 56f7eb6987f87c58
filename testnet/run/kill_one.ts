/** TN5 `--kill-one` kills a validator a third into the run and restarts it at two thirds. The others must keep finalizing, and the
 *  validator must catch up by itself. */

import { CommandFailure } from "../../command/failure.ts";
import { describeWaiting, type Monitor } from "../monitor/monitor.ts";
import type { Cluster } from "../processes/cluster.ts";

export interface CatchUp {
  readonly blocks: number;
  readonly ms: number;
  readonly blocksPerSecond: number;
}

export interface KillOneReport {
  readonly validator: number;
  readonly heightAtKill: number;
  heightAtRestart: number | undefined;
  /** Blocks that became final while it was down. */
  finalizedWhileDown: number | undefined;
  /** The time from the restart of the process until it had caught up. */
  caughtUpMs: number | undefined;
  /** Measured from when it served again. */
  catchUp: CatchUp | undefined;
}

const POLL_INTERVAL_MS = 50;
/** A third of a short run is less than the timeout of a view that the killed validator leads. */
const PROGRESS_DEADLINE_MS = 15_000;
/** The longest time in which the gap to the others may reach no new low. */
const GAP_DEADLINE_MS = 60_000;
/** Above this gap in blocks, frequent polls would only slow the validators down. */
const NEAR_GAP = 200;
const FAR_POLL_INTERVAL_MS = 500;

export interface KillOneContext {
  readonly cluster: Cluster;
  readonly monitor: Monitor;
  /** Resolves after the time, rejects when the run ends early. */
  readonly sleep: (ms: number) => Promise<void>;
  readonly nowMs: () => number;
}

/** Kills the last validator. The option checks ensure that the others keep a quorum. */
export async function killOne(context: KillOneContext): Promise<KillOneReport> {
  const { cluster, monitor } = context;
  const validator = cluster.size - 1;
  const before = await monitor.sample();
  await cluster.kill(validator);
  return {
    validator,
    heightAtKill: before.finalHeight,
    heightAtRestart: undefined,
    finalizedWhileDown: undefined,
    caughtUpMs: undefined,
    catchUp: undefined,
  };
}

/** Restarts the validator and waits until it has caught up, filling in `report` on the way. Throws CommandFailure "liveness". */
export async function restartKilled(context: KillOneContext, report: KillOneReport): Promise<void> {
  const { cluster, monitor, nowMs } = context;
  const { validator } = report;
  const before = await waitForProgress(context, report.heightAtKill);
  report.heightAtRestart = before.finalHeight;
  report.finalizedWhileDown = before.finalHeight - report.heightAtKill;
  if (report.finalizedWhileDown <= 0) {
    throw new CommandFailure(
      "liveness",
      [`nothing became final while validator ${validator} was down`, ...describeWaiting(before)].join("\n  "),
    );
  }
  const restartedAtMs = nowMs();
  const ready = await cluster.restart(validator);
  const servingAtMs = nowMs();
  monitor.restarted(validator);
  const height = await waitUntilCaughtUp(context, validator, before.finalHeight);
  const ms = nowMs() - servingAtMs;
  const blocks = Math.max(0, height - ready.height);
  report.caughtUpMs = Math.round(nowMs() - restartedAtMs);
  report.catchUp = { blocks, ms: Math.round(ms), blocksPerSecond: Math.round((blocks * 1_000) / Math.max(ms, 1)) };
}

/** The first sample above `height`, or the one at the deadline. */
async function waitForProgress({ monitor, nowMs, sleep }: KillOneContext, height: number): ReturnType<Monitor["sample"]> {
  const untilMs = nowMs() + PROGRESS_DEADLINE_MS;
  for (;;) {
    const sample = await monitor.sample();
    if (sample.finalHeight > height || nowMs() > untilMs) return sample;
    await sleep(POLL_INTERVAL_MS);
  }
}

/** The validator has caught up when it has the height that the others had in the previous sample. */
async function waitUntilCaughtUp(context: KillOneContext, validator: number, heightMin: number): Promise<number> {
  const { monitor, nowMs, sleep } = context;
  let least = { gap: Number.POSITIVE_INFINITY, atMs: nowMs() };
  let othersBefore = heightMin;
  for (;;) {
    const sample = await monitor.sample();
    const own = sample.statuses.get(validator)?.finalHeight ?? 0;
    if (own >= othersBefore) return own;
    othersBefore = Math.max(othersBefore, sample.finalHeight);
    const gap = othersBefore - own;
    if (gap < least.gap) least = { gap, atMs: nowMs() };
    if (nowMs() > least.atMs + GAP_DEADLINE_MS) {
      const seconds = GAP_DEADLINE_MS / 1_000;
      const head = `validator ${validator} did not catch up: it came no closer for ${seconds} s (final height ${own}, others ${othersBefore})`;
      throw new CommandFailure("liveness", [head, ...describeWaiting(sample)].join("\n  "));
    }
    await sleep(own > 0 && gap > NEAR_GAP ? FAR_POLL_INTERVAL_MS : POLL_INTERVAL_MS);
  }
}
