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

/** Faults cannot be injected into links with builders. */
function faultObstacles({ weights, builders, faults }: Scenario): readonly string[] {
  if (builders === undefined) return [];
  const isBuilder = (node: number): boolean => node >= weights.length;
  return faults.flatMap(({ action }, index) => {
    const isOfBuilder =
      "validator" in action
        ? isBuilder(action.validator) && !isProcessOutage(action)
        : action.type === "partition" || ("from" in action && [...action.from, ...action.to].some(isBuilder));
    return obstacleIf(
      isOfBuilder,
      `faults[${index}]: on real processes ${action.type} cannot affect builders; remove the fault or the builders`,
    );
  });
}
