/** TN46: moves a scenario into the regions of `--regions`, with the timing that an operator would choose there. */

import { pushedTransactionsMaxFor, resendMsFor } from "../../consensus/distance.ts";
import { mapClusters } from "../../simulator/scenario/clusters.ts";
import { CONNECT_ROUND_TRIPS } from "../../simulator/scenario/distance.ts";
import type { Scenario } from "../../simulator/scenario/manifest.ts";
import { longestRoundTripMsOf, type RegionsChoice, timingFor, topologyOf } from "../regions.ts";

/** Throws CommandFailure "usage" if a cluster has fewer validators than there are regions. */
export function inRegions(scenario: Scenario, { regions }: RegionsChoice): Scenario {
  if (regions === undefined) return scenario;
  const roundTripMs = longestRoundTripMsOf(regions);
  return mapClusters(scenario, (plan) => {
    const timing = timingFor(plan.protocol, roundTripMs);
    // A real node derives these two from `deltaMsMin`.
    const resendMs = Math.max(plan.protocol.resendMs, resendMsFor(timing.deltaMsMin));
    const pushedTransactionsMax = pushedTransactionsMaxFor(timing.deltaMsMin);
    return {
      ...plan,
      topology: { ...topologyOf(regions, plan.weights.length), connectRoundTrips: CONNECT_ROUND_TRIPS },
      protocol: { ...plan.protocol, ...timing, resendMs, pushedTransactionsMax },
    };
  });
}
