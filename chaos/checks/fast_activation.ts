/** FF15: reads from the executed plans the height from which fast finality is on. Checks nothing; the auditor checks their results. */

import { hashTransaction } from "../../crypto/hashes.ts";
import { isFastFinality } from "../../crypto/planned_finality.ts";
import type { Durable } from "../../engine/replica/interface.ts";
import { signedPlanCodec, type UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { readRun } from "../modules/model_runs.ts";
import { hasFastFinality, isFastFromGenesis } from "../scenario/finality.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { readTransaction } from "../workload/transaction_bytes.ts";
import type { CheckedCluster, Checker } from "./checker.ts";

export interface FastActivation extends Checker {
  /** Undefined while no plan switches it on. */
  readonly fastFromHeight: () => number | undefined;
}

export function createFastActivation({ honest }: Pick<CheckedCluster, "honest">, scenario: Scenario): FastActivation {
  let fromHeight = isFastFromGenesis(scenario) ? 0 : undefined;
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
        fromHeight = plan.modules.some(isFastFinality) ? plan.height : undefined;
      }
    }
  }

  return {
    invariant: "validity",
    interests: fromHeight === undefined && hasFastFinality(scenario) ? ["saved"] : [],
    fastFromHeight: () => fromHeight,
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
