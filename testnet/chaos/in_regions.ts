/** TN46: moves a scenario into the regions of `--regions`, with the timing that an operator would choose there. */

import { mapClusters } from "../../simulator/scenario/clusters.ts";
import type { Scenario } from "../../simulator/scenario/manifest.ts";
import { longestRoundTripMsOf, type RegionsChoice, timingFor, topologyOf } from "../regions.ts";

/** Throws CommandFailure "usage" if a cluster has fewer validators than there are regions. */
export function inRegions(scenario: Scenario, { regions }: RegionsChoice): Scenario {
  if (regions === undefined) return scenario;
  return mapClusters(scenario, (plan) => ({
    ...plan,
    topology: topologyOf(regions, plan.weights.length),
    protocol: { ...plan.protocol, ...timingFor(plan.protocol, longestRoundTripMsOf(regions)) },
  }));
}
