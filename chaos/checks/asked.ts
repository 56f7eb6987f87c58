/** VD7 Whether a scenario must show an encrypted transaction, or a built block, to be conclusive. */

import type { BuilderPlan, Scenario } from "../scenario/manifest.ts";
import { HONEST_BUILDERS } from "../verdict/effects.ts";

/** In a shorter run, faults may rightly leave no time for a key or a bid. */
const LONG_MS = 30_000;
const SUBMISSIONS_MIN = 20;

export function mustSeal(scenario: Scenario): boolean {
  const { sealing, workload, phases } = scenario;
  if (sealing === undefined || sealing.mix.valid === 0 || workload.clients === 0) return false;
  return (sealing.perSecond * phases.faultsMs) / 1_000 >= SUBMISSIONS_MIN && hasTime(scenario);
}

export const mustBuild = (scenario: Scenario): boolean =>
  scenario.builders?.some((plan) => isHonest(plan) && plan.isOptional !== true) === true && hasTime(scenario);

/** The others count their own effects (EF3). */
const isHonest = ({ strategy, file, fails }: BuilderPlan): boolean => HONEST_BUILDERS.includes(strategy) && (file ?? fails) === undefined;

function hasTime({ expect, phases, faults, byzantine, signers, builders = [] }: Scenario): boolean {
  const isCalm = faults.length + byzantine.length + (signers?.faults.length ?? 0) === 0 && builders.every(isHonest);
  return expect === "pass" && (isCalm || phases.faultsMs >= LONG_MS);
}
