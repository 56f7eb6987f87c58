/** CF6 Waits after the heal until the run has settled and every validator has caught up. The deadline follows the chain's progress, or
 *  that of the validators that still catch up. */

import type { Invariant } from "../../chaos/checks/checker.ts";
import { type Check, checkOf } from "../../chaos/verdict/verdict.ts";
import type { LiveStatus } from "../control/status.ts";
import type { Clients } from "./clients.ts";
import type { ProcessPlan } from "./plan.ts";
import { createProgressDeadline, LOOK_INTERVAL_MS } from "./progress_deadline.ts";
import { sleepUntil } from "./waiting.ts";

export interface SettlingParts {
  readonly isSettled: () => boolean;
  readonly look: () => Promise<Pick<LiveStatus, "finalHeight" | "validators">>;
  readonly clients: Pick<Clients, "openCount">;
  readonly signal: AbortSignal;
}

export interface Settling {
  /** The deadline by `performance.now()`, which has passed if the run did not settle. */
  readonly untilMs: number;
  /** What cannot be judged, because the limit came while validators still caught up or open transactions still became fewer. */
  readonly unjudged: readonly Invariant[];
}

const NEED_SETTLING: readonly Invariant[] = ["progress", "participation", "everyTransactionAnswered"];
const CUT_SHORT = "the cluster was still catching up at the limit of 3 × phases.settleMsMax; the machine may be too slow";

export async function settle(
  { settleMsMax, chaos }: Pick<ProcessPlan, "settleMsMax" | "chaos">,
  { isSettled, look, clients, signal }: SettlingParts,
): Promise<Settling> {
  const deadline = createProgressDeadline(settleMsMax);
  // New blocks alone do not count here, since they do not excuse a lost transaction.
  const backlog = createProgressDeadline(settleMsMax);
  const { finalHeight: healedHeight } = await look();
  /** By validator: the highest that it has reported, up to the height at the heal. */
  const reached = new Map<number, number>();
  for (;;) {
    const { finalHeight, validators } = await look();
    const owing = validators.filter(({ validator, state }) => state === "up" && chaos.exempt?.includes(validator) !== true);
    for (const row of owing)
      reached.set(row.validator, Math.min(healedHeight, Math.max(reached.get(row.validator) ?? 0, row.finalHeight ?? 0)));
    const isLevel = owing.every(({ validator }) => reached.get(validator) === healedHeight);
    const caughtUp = [...reached.values()].reduce((sum, height) => sum + height, 0);
    // The chain's progress does not excuse a validator that is stuck.
    deadline.observe(caughtUp + (isLevel ? finalHeight : 0));
    backlog.observe(caughtUp - clients.openCount);
    if (isLevel && isSettled()) return { untilMs: deadline.untilMs, unjudged: [] };
    const isSlow = deadline.hasRecentProgress && backlog.hasRecentProgress;
    if (deadline.isOver) return { untilMs: deadline.untilMs, unjudged: isSlow ? NEED_SETTLING : [] };
    await sleepUntil(performance.now() + LOOK_INTERVAL_MS, signal);
  }
}

/** They make the run inconclusive. */
export const checkUnjudged = (unjudged: Settling["unjudged"]): readonly Check[] =>
  unjudged.map((name) => checkOf({ name, count: 0, unit: "final checks", incomplete: CUT_SHORT, isRequired: true }));
