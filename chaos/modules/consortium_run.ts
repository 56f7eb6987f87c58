/** OG8: what a scenario needs to run as a consortium. */

import { ACTIVE_MIN } from "../../types/members/members.ts";
import { DEFAULT_MEMBERS } from "../scenario/defaults.ts";
import { lastingAtWorst, lastingHonest } from "../scenario/losses.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { isConsortiumRun } from "../workload/genesis.ts";

/** Without `members`, all validators are founders. */
export const withMembers = (scenario: Scenario): Scenario =>
  scenario.members === undefined
    ? { ...scenario, members: { seats: scenario.weights.length, parameters: DEFAULT_MEMBERS, changes: [] } }
    : scenario;

/** E16: whether an expulsion may leave the scenario's consortium with three validators, all of which the chain then needs. */
export function canShrinkToThree(scenario: Scenario): boolean {
  const { seats = 0, changes = [] } = scenario.members ?? {};
  const going = changes.filter(({ type }) => type === "leave" || type === "expel").length;
  // Slashing and absence can remove the faulty validators first.
  const faulty = scenario.weights.length - lastingAtWorst(scenario).length;
  return changes.some(({ type }) => type === "expel") && seats - going - faulty < ACTIVE_MIN;
}

/** Whether a validator that no vote expels is Byzantine or lost for good. A fault that aims at a role may hit any validator. */
function keepsFaultyValidator(scenario: Scenario): boolean {
  const lasting = lastingHonest(scenario);
  const isExpelled = (index: number) => scenario.members?.changes.some(({ type, validator }) => type === "expel" && validator === index);
  return (
    lastingAtWorst(scenario).length < lasting.length || scenario.weights.some((_, index) => !lasting.includes(index) && !isExpelled(index))
  );
}

/** What the scenario has that a consortium cannot. */
export function obstaclesToConsortium(scenario: Scenario): readonly string[] {
  const { builders, markets, bridge, members, workload, weights, protocol } = scenario;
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
    "a faulty validator among the three that an expulsion may leave":
      (canShrinkToThree(scenario) && keepsFaultyValidator(scenario)) || undefined,
  };
  return Object.entries(has).flatMap(([name, value]) => (value === undefined ? [] : name));
}

export function findConsortiumError(scenario: Scenario): string | undefined {
  if (!isConsortiumRun(scenario)) return undefined;
  if (scenario.members === undefined) return "a consortium needs the key members";
  const obstacles = obstaclesToConsortium(scenario);
  return obstacles.length === 0 ? undefined : `a consortium does not go with ${obstacles.join(", ")}`;
}
