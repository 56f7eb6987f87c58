/** UP12: bounds what the trials of plans cost a node. They run on its main thread, which on a validator also runs consensus. */

import { setTimeout as wait } from "node:timers/promises";
import type { PlanTrial } from "../../../ledger/upgrades/plan_trial.ts";
import { toHex } from "../../../types/bytes.ts";
import { type UpgradePlan, upgradePlanCodec } from "../../../types/modules/upgrade_plan.ts";
import type { ModulesCore } from "./core.ts";

/** Whoever has seen a signed plan can ask for its trial again and again. */
const TRIAL_PAUSE_MS = 2_000;
/** A trial is paid for by this multiple of the time that it took. */
const TRIAL_COST_FACTOR = 50;
/** After a quiet time, unsigned trials may take a second together, so that an operator can correct a plan and ask again. */
const UNSIGNED_CREDIT_MS = TRIAL_COST_FACTOR * 1_000;
const UNSIGNED_PAUSE_MS = 500;
/** Anybody can send an unsigned plan, so its copy must be too short to make a validator miss a view. */
const STATE_MIB_MAX = { validator: { unsigned: 8, signed: 64 }, fullNode: { unsigned: 64, signed: 256 } } as const;

const SYSTEM_CLOCK = { nowMs: () => performance.now(), sleep: (ms: number): Promise<void> => wait(ms, undefined, { ref: false }) };

type TrialParts = Pick<ModulesCore, "ledger" | "loadModules" | "isValidator">;

const limitsOf = ({ isValidator }: TrialParts) => STATE_MIB_MAX[isValidator ? "validator" : "fullNode"];

/** For plans that a quorum has signed. A request waits for its turn, and requests for the same plan share one trial. */
export function createTrials(parts: TrialParts, { nowMs, sleep } = SYSTEM_CLOCK): (plan: UpgradePlan) => Promise<PlanTrial> {
  const trials = new Map<string, Promise<PlanTrial>>();
  let turn: Promise<unknown> = Promise.resolve();
  return (plan) => {
    const key = toHex(upgradePlanCodec.encode(plan));
    const shared = trials.get(key);
    if (shared !== undefined) return shared;
    let beganMs: number | undefined;
    const trial = turn.then(async () => {
      await parts.loadModules?.(plan.modules);
      beganMs = nowMs();
      return parts.ledger.tryPlan(plan, limitsOf(parts).signed);
    });
    trials.set(key, trial);
    turn = Promise.allSettled([trial]).then(() => {
      void sleep(beganMs === undefined ? 0 : TRIAL_COST_FACTOR * (nowMs() - beganMs)).then(() => trials.delete(key));
      return sleep(TRIAL_PAUSE_MS);
    });
    return trial;
  };
}

/** For all other plans, which share one budget. Nothing is queued or remembered, so their number costs no memory, and they never delay
 *  the trial of a signed plan. */
export function createUnsignedTrials(parts: TrialParts, { nowMs }: Pick<typeof SYSTEM_CLOCK, "nowMs"> = SYSTEM_CLOCK) {
  let paidUntilMs = Number.NEGATIVE_INFINITY;
  let nextMs = Number.NEGATIVE_INFINITY;
  let isRunning = false;
  return async (plan: UpgradePlan): Promise<PlanTrial & { readonly retryAfterMs?: number }> => {
    const retryAfterMs = isRunning ? UNSIGNED_PAUSE_MS : Math.ceil(nextMs - nowMs());
    if (retryAfterMs > 0) return { type: "untried", reason: "the node is busy with other unsigned plans", retryAfterMs };
    isRunning = true;
    let beganMs: number | undefined;
    try {
      // A module's code is loaded once, so that is not charged.
      await parts.loadModules?.(plan.modules);
      beganMs = nowMs();
      return parts.ledger.tryPlan(plan, limitsOf(parts).unsigned);
    } finally {
      const endedMs = nowMs();
      paidUntilMs = Math.max(paidUntilMs, endedMs - UNSIGNED_CREDIT_MS) + TRIAL_COST_FACTOR * (endedMs - (beganMs ?? endedMs));
      nextMs = Math.max(paidUntilMs, endedMs + UNSIGNED_PAUSE_MS);
      isRunning = false;
    }
  };
}
