/** TN46: moves a scenario into the regions of `--regions`, with the timing that an operator would choose there. */

import { mapClusters } from "../../chaos/scenario/clusters.ts";
import { CONNECT_ROUND_TRIPS } from "../../chaos/scenario/distance.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { resendMsFor } from "../../consensus/distance.ts";
import { longestRoundTripMsOf, type RegionsChoice, topologyOf } from "../options/regions.ts";

/** Throws CommandFailure "usage" if a cluster has fewer validators than there are regions. */
export function inRegions(scenario: Scenario, { regions }: RegionsChoice): Scenario {
  if (regions === undefined) return scenario;
  const roundTripMs = longestRoundTripMsOf(regions);
  return mapClusters(scenario, (plan) => {
    const protocol = { ...plan.protocol, roundTripMs, deltaMsMax: Math.max(plan.protocol.deltaMsMax, 2 * roundTripMs) };
    return {
      ...plan,
      topology: { ...topologyOf(regions, plan.weights.length), connectRoundTrips: CONNECT_ROUND_TRIPS },
      protocol: { ...protocol, resendMs: Math.max(protocol.resendMs, resendMsFor(protocol)) },
    };
  });
}
