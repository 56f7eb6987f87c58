/** What real processes cannot do while the validator set changes. */

import { isConnectionFault } from "../../../chaos/faults/traits.ts";
import type { FaultAction, MembersPlan } from "../../../chaos/scenario/manifest.ts";
import { obstacleIf, type ScenarioPart } from "./part.ts";

export const membersPart: ScenarioPart = {
  obstacles({ members, faults, byzantine }) {
    if (members === undefined) return [];
    const ofByzantine = byzantine.flatMap(({ validator }, index) =>
      obstacleIf(validator >= members.seats, `byzantine[${index}].validator: on real processes only validators of genesis run strategies`),
    );
    const ofFaults = faults.flatMap(({ action }, index) => obstaclesOf(action, members).map((why) => `faults[${index}]: ${why}`));
    return [...ofByzantine, ...ofFaults];
  },
};

function obstaclesOf(action: FaultAction, { seats, changes }: MembersPlan): readonly string[] {
  if (action.type === "lateStart") {
    const named = changes.flatMap((change) => (change.type === "rotate" ? [change.to] : change.type === "join" ? [change.validator] : []));
    return obstacleIf(
      named.includes(action.validator),
      `a request names the store of ${action.validator}, which has none before it starts`,
    );
  }
  const isOfNewcomer = isConnectionFault(action) && "from" in action && [...action.from, ...action.to].some((node) => node >= seats);
  return obstacleIf(isOfNewcomer, `${action.type} reaches only connections between validators of genesis`);
}
