/** Reads from the plans that honest validators executed the height at which an entry takes effect. Checks nothing; the auditor checks
 *  their results. It does not notice that a plan is dropped at its height (UP6). */

import { hashTransaction } from "../../crypto/hashes.ts";
import type { Durable } from "../../engine/replica/interface.ts";
import { type PlannedModule, signedPlanCodec, type UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { readRun } from "../modules/model_runs.ts";
import type { TraceEvent } from "../trace/events.ts";
import { readTransaction } from "../workload/transaction_bytes.ts";
import type { CheckedCluster } from "./checker.ts";

export interface PlannedHeight {
  /** Undefined while no accepted plan has the entry. */
  readonly fromHeight: () => number | undefined;
  /** Needs the trace events of type `saved`. */
  readonly observe: (event: TraceEvent) => undefined;
}

export function createPlannedHeight(
  { honest }: Pick<CheckedCluster, "honest">,
  isWanted: (entry: PlannedModule) => boolean,
): PlannedHeight {
  let fromHeight: number | undefined;
  let sequence = 0;
  /** By transaction hash. */
  const plans = new Map<string, UpgradePlan>();

  function onSaved({ blocks, operations }: Durable): void {
    for (const bytes of blocks.flatMap(({ block }) => [...block.transactions])) {
      const plan = planIn(bytes);
      if (plan !== undefined) plans.set(hashTransaction(bytes), plan);
    }
    for (const { height, receipts } of operations) {
      if (fromHeight !== undefined && fromHeight <= height) return;
      for (const { hash, code } of receipts) {
        const plan = plans.get(hash);
        if (plan === undefined || code !== 0 || plan.sequence <= sequence) continue;
        // An accepted plan replaces the pending one.
        sequence = plan.sequence;
        fromHeight = plan.modules.some(isWanted) ? plan.height : undefined;
      }
    }
  }

  return {
    fromHeight: () => fromHeight,
    observe(event) {
      if (event.type === "saved" && honest.has(event.validator)) onSaved(event.durable);
      return undefined;
    },
  };
}

function planIn(bytes: Uint8Array): UpgradePlan | undefined {
  const run = readRun(readTransaction(bytes)?.payload.operations ?? []);
  const decoded = run?.module === 0 && run.operation === 0 ? signedPlanCodec.decode(run.payload) : undefined;
  return decoded?.ok === true ? decoded.value.plan : undefined;
}
