/** CF7 What a soak cannot take from the given scenarios. It is refused, so that nothing is dropped or planned in vain. */

import { isDeepStrictEqual } from "node:util";
import { faultOf } from "../../chaos/faults/index.ts";
import { FAULTS_MAX } from "../../chaos/scenario/check_timing.ts";
import { clustersOf } from "../../chaos/scenario/clusters.ts";
import type { Fault, FaultType, Scenario } from "../../chaos/scenario/manifest.ts";
import { QUIET_MS, roundsOf, type SoakOptions } from "../../chaos/scenario/soak/soak_scenario.ts";
import { occurrencesOf } from "../../chaos/scenario/unfold.ts";
import { effectsOf } from "../../chaos/verdict/effects.ts";
import { formatDuration } from "../../command/duration.ts";
import { obstacleIf } from "../../testnet/scenarios/parts/part.ts";

/** The faults that drivers prepare, and that a soak can repeat all the same. After the others the validator stays down, or they name one
 *  height or message. */
const REPEATABLE: readonly FaultType[] = ["wipe", "lateStart"];

/** One message for each mistake. */
export function findSoakMistakes(options: Pick<SoakOptions, "scenarios" | "lastsMs">): readonly string[] {
  const { scenarios, lastsMs } = options;
  if (scenarios.length === 0) return [];
  const rounds = roundsOf(options);
  const neededMs = scenarios.reduce((sum, { phases }) => sum + phases.faultsMs + QUIET_MS, -QUIET_MS);
  const count = rounds
    .flatMap(({ scenario }) => clustersOf(scenario))
    .reduce((sum, { faults, phases }) => faults.reduce((own, fault) => own + occurrencesOf(fault, phases.faultsMs), sum), 0);
  const isCalm = scenarios.flatMap(clustersOf).every((each) => {
    const builders = (each.builders ?? []).filter(({ file }) => file === undefined);
    return effectsOf({ ...each, builders }, { faults: [], byzantine: [] }).length === 0;
  });
  return [
    ...scenarios.flatMap((scenario) => clustersOf(scenario).flatMap(mistakesOf)),
    ...[clusterMismatch(scenarios)].filter((mismatch) => mismatch !== undefined),
    ...obstacleIf(isCalm, "these scenarios have no fault and no Byzantine node; without --scenario a soak draws its faults"),
    ...obstacleIf(neededMs > lastsMs, `one round of the scenarios takes ${formatDuration(neededMs)}, which is longer than --minutes`),
    ...obstacleIf(count > FAULTS_MAX, `the soak would have ${count} faults, and may have ${FAULTS_MAX}: shorten --minutes`),
  ];
}

/** Why these scenarios cannot share one cluster, or undefined if they can. */
export function clusterMismatch([first, ...others]: readonly Scenario[]): string | undefined {
  if (first === undefined) return undefined;
  const [mismatch] = others.flatMap((other) => {
    const keys = differingKeys(first, other).join(", ");
    return obstacleIf(keys !== "", `${first.name} and ${other.name} need different clusters, and a soak keeps one: they differ in ${keys}`);
  });
  return mismatch;
}

function differingKeys(left: Scenario, right: Scenario): readonly string[] {
  const [ofLeft, ofRight] = [sharedPartOf(left), sharedPartOf(right)];
  return Object.keys({ ...ofLeft, ...ofRight }).filter((key) => !isDeepStrictEqual(ofLeft[key], ofRight[key]));
}

/** All but what `soakScenario` combines or replaces, so that a new key counts too. */
function sharedPartOf(scenario: Scenario): Readonly<Record<string, unknown>> {
  const [first, ...clusters] = clustersOf(scenario).map((each) => {
    const protocol = { ...each.protocol, deltaMsMin: 0, deltaMsMax: 0 };
    return { ...each, name: "", seed: 0, faults: [], phases: undefined, protocol };
  });
  return { ...first, clusters };
}

function mistakesOf({ name, cluster, faults, expect, expectSpeed }: Scenario): readonly string[] {
  return [
    ...faults.flatMap((fault, index) => (fault.isReverse === true ? [] : whyOnce(fault).map((why) => `faults[${index}]: ${why}`))),
    ...obstacleIf(expect !== "pass", `expect: a soak expects the chain to recover from each fault, and cannot expect a ${expect}`),
    ...obstacleIf(expectSpeed !== undefined, "expectSpeed: a soak has no run without the attack to compare with"),
  ].map((mistake) => `${name}: ${cluster === undefined ? "" : `clusters[${cluster - 1}].`}${mistake}`);
}

const whyOnce = ({ when, action, isPermanent }: Fault): readonly string[] => [
  ...obstacleIf(when.on !== "time", "a trigger counts from the start of the chain, so a soak cannot repeat it; give the fault a time"),
  ...obstacleIf(isPermanent === true, "a soak cannot repeat a fault that lasts forever"),
  ...obstacleIf(faultOf(action).isPrepared === true && !REPEATABLE.includes(action.type), `a soak cannot repeat a ${faultOf(action).name}`),
];
