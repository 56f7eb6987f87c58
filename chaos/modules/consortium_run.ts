/** OG8: what a scenario needs to run as a consortium. */

import { DEFAULT_MEMBERS } from "../scenario/defaults.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { isConsortiumRun } from "../workload/genesis.ts";

/** Without `members`, all validators are founders. */
export const withMembers = (scenario: Scenario): Scenario =>
  scenario.members === undefined
    ? { ...scenario, members: { seats: scenario.weights.length, parameters: DEFAULT_MEMBERS, changes: [] } }
    : scenario;

/** What the scenario has that a chain without money cannot. */
export function obstaclesToConsortium({ builders, markets, bridge, members, workload, weights, protocol }: Scenario): readonly string[] {
  const has = {
    builders,
    markets,
    bridge,
    "members.fromHeight": members?.fromHeight,
    "members.parameters.bondMin": members?.parameters.bondMin,
    "protocol.newRulesFromHeight": protocol.newRulesFromHeight,
    "workload.squatter": workload.squatter,
    "workload.consistency": workload.consistency,
    "weights other than 1": weights.find((weight) => weight !== 1),
  };
  return Object.entries(has).flatMap(([name, value]) => (value === undefined ? [] : name));
}

export function findConsortiumError(scenario: Scenario): string | undefined {
  if (!isConsortiumRun(scenario)) return undefined;
  if (scenario.members === undefined) return "a consortium needs the key members";
  const obstacles = obstaclesToConsortium(scenario);
  return obstacles.length === 0 ? undefined : `a consortium does not go with ${obstacles.join(", ")}`;
}
