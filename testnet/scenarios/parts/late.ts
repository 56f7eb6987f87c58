/** Validators that start late. The clock starts at the first final block, so the others must reach that without them. */

import { isQuorumOf } from "../../../chaos/checks/quorum.ts";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { firstWeightsOf } from "../present_set.ts";
import { obstacleIf, type ScenarioPart } from "./part.ts";

const lateIn = ({ faults }: Scenario): readonly number[] =>
  faults.flatMap(({ action }) => (action.type === "lateStart" ? [action.validator] : []));

export const latePart: ScenarioPart = {
  obstacles(scenario) {
    const late = lateIn(scenario);
    const early = scenario.weights.map((_, index) => index).filter((index) => !late.includes(index));
    return obstacleIf(!isQuorumOf(early, firstWeightsOf(scenario)), "faults: without those that start late there is no first final block");
  },
  chaos: (scenario) => ({ late: lateIn(scenario) }),
};
