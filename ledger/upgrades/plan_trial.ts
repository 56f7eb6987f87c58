/** UP12: tries a plan on a copy of the state, so that its signers learn of a refused parameter before the plan's height.
 *  It finds what reading a plan file (UP13) or comparing a venue file (UP15) cannot know without running the modules.
 *  The plan that brings a chain up to date (UP16), which alone raises its versions (UP17), is tried before it is written. */

import type { StateSnapshot } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { BlockExecutor } from "../block_executor.ts";
import type { StateOptions } from "../ledger_state.ts";
import { restoreState } from "../snapshot.ts";
import { missingModulesOf } from "./known_modules.ts";

export type PlanTrial = { readonly type: "applied" } | { readonly type: "dropped" | "untried"; readonly reason: string };

interface TrialSource {
  readonly snapshot: StateSnapshot;
  readonly options: StateOptions;
  /** The copy is made on the caller's thread, and takes about a second for 64 MiB. */
  readonly stateMibMax: number;
}

export function tryPlan(plan: UpgradePlan, { snapshot, options, stateMibMax }: TrialSource): PlanTrial {
  if (missingModulesOf(options.modules, plan) !== undefined) return { type: "untried", reason: "the node lacks one of its modules" };
  if (snapshot.chunks.reduce((sum, { length }) => sum + length, 0) > stateMibMax * 2 ** 20)
    return { type: "untried", reason: `the state has more than ${stateMibMax} MiB; a full node copies more than a validator` };
  const copy = restoreState(snapshot, { ...options, shardThreads: undefined, proofVerifiers: undefined });
  assert(copy !== undefined, "a ledger restores its own snapshot");
  try {
    const reason = new BlockExecutor(copy, options.genesis.parameters).upgrades.tryOnCopy(plan);
    return reason === undefined ? { type: "applied" } : { type: "dropped", reason };
  } finally {
    copy.partitions?.close();
  }
}
