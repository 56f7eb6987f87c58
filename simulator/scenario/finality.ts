/** SC10: switches fast finality on or off in a scenario. */

import { mapClusters } from "./clusters.ts";
import type { Scenario } from "./manifest.ts";

/** The scenario with fast finality in every cluster. */
export function withFastFinality(scenario: Scenario): Scenario {
  return mapClusters(scenario, (plan) => ({ ...plan, finality: "fast" }));
}

/** The scenario without fast finality in cluster 0; the same object if it has none. */
export function withStandardFinality(scenario: Scenario): Scenario {
  const { finality, ...standard } = scenario;
  return finality === undefined ? scenario : standard;
}
