/** UP12: tries a plan on a copy of the state, so that its signers learn of a refused parameter before the plan's height. */

import type { StateSnapshot } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { BlockExecutor } from "../block_executor.ts";
import type { StateOptions } from "../ledger_state.ts";
import { restoreState } from "../snapshot.ts";
import { missingModulesOf } from "./known_modules.ts";

export type PlanTrial = { readonly type: "applied" } | { readonly type: "dropped" | "untried"; readonly reason: string };

/** The copy is made on the thread that runs consensus, and takes about a second at this size. */
const STATE_MIB_MAX = 64;

export function tryPlan(plan: UpgradePlan, snapshot: StateSnapshot, options: StateOptions): PlanTrial {
  if (missingModulesOf(options.modules, plan) !== undefined) return { type: "untried", reason: "the node lacks one of its modules" };
  if (snapshot.chunks.reduce((sum, { length }) => sum + length, 0) > STATE_MIB_MAX * 2 ** 20)
    return { type: "untried", reason: `the state has more than ${STATE_MIB_MAX} MiB` };
  const copy = restoreState(snapshot, { ...options, shardThreads: undefined, proofVerifiers: undefined });
  assert(copy !== undefined, "a ledger restores its own snapshot");
  const reason = new BlockExecutor(copy, options.genesis.parameters).upgrades.tryOnCopy(plan);
  copy.partitions?.close();
  return reason === undefined ? { type: "applied" } : { type: "dropped", reason };
}
