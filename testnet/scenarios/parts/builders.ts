/** Builders beside the validators: the standard one, or one that bids with transactions that it does not have. */

import { isProcessOutage } from "../../../chaos/faults/traits.ts";
import { DEFAULT_BUILDER } from "../../../chaos/scenario/defaults.ts";
import type { BuilderStrategyName, Scenario } from "../../../chaos/scenario/manifest.ts";
import { obstacleIf, type ScenarioPart } from "./part.ts";

const STRATEGIES: readonly BuilderStrategyName[] = ["plain", "aggressive", "unheldTails"];

export const buildersPart: ScenarioPart = {
  obstacles(scenario) {
    const { builders = [] } = scenario;
    const ofBuilders = builders.flatMap(({ strategy, buildMs, chance }, index) => [
      ...obstacleIf(!STRATEGIES.includes(strategy), `builders[${index}].strategy: real builders know ${STRATEGIES.join(", ")}`),
      ...obstacleIf(
        buildMs.join() !== DEFAULT_BUILDER.buildMs.join(),
        `builders[${index}].buildMs: it takes what it takes; leave that out`,
      ),
      ...obstacleIf(strategy === "unheldTails" && chance !== 1, `builders[${index}].chance: it always does`),
    ]);
    return [...ofBuilders, ...faultObstacles(scenario)];
  },
};

/** CF30: a builder takes the faults of links and of a whole process, and none of its disk, clock or name. */
function faultObstacles({ weights, builders, faults }: Scenario): readonly string[] {
  if (builders === undefined) return [];
  return faults.flatMap(({ action }, index) =>
    obstacleIf(
      "validator" in action && action.validator >= weights.length && !isProcessOutage(action),
      `faults[${index}]: on real processes ${action.type} cannot affect builders; remove the fault or the builders`,
    ),
  );
}
