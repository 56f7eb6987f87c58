/** FF15: the part of a genesis plan that the chain id covers. */

import type { UpgradePlan } from "./upgrade_plan.ts";
import { isFirstVersion } from "./version_numbers.ts";

/** The declaration hash of `fastFinality`. It is spelt out so that light clients load no module declarations. */
const FAST_FINALITY = "fe6cfe46c02ea17e8783b317813e4056c5abcba6454862a632bc7c73fa196e91";

/** Undefined for the plan that only switches fast finality on. Earlier SDKs hash a genesis without its plan, and would refuse the chain.
 *  Every field is compared, so that a chain id leaves open one choice and no other. */
export function hashedPlanOf(plan: UpgradePlan | undefined): UpgradePlan | undefined {
  if (plan?.name !== "fastFinality" || plan.sequence !== 0 || plan.height !== 0 || plan.modules.length !== 1) return plan;
  const isFinalityAlone = plan.modules.every(
    ({ id, version, declaration, parameters }) =>
      id === 24 && isFirstVersion(version) && declaration === FAST_FINALITY && parameters.length === 0,
  );
  return isFinalityAlone ? undefined : plan;
}
