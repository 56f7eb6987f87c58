/** Validates a fault's roles, repeats and length (SC16 to SC19). */

import { formatDuration } from "../../command/duration.ts";
import { faultOf } from "../faults/index.ts";
import { endsByItself, isInstant } from "../faults/traits.ts";
import { clustersOf } from "./clusters.ts";
import { REPEATS_MAX } from "./fields.ts";
import type { Fault, Scenario } from "./manifest.ts";
import type { Mistake } from "./mistake.ts";
import { candidatesOf, minorityOf, namesRole } from "./targets.ts";
import { occurrencesOf } from "./unfold.ts";

/** Of one cluster, with each repeat and each member of a minority counted. */
export const FAULTS_MAX = 10_000;

export function timingMistakes(fault: Fault, path: string, scenario: Scenario): readonly Mistake[] {
  return [...roleMistakes(fault, scenario), ...repeatMistakes(fault, scenario), ...permanenceMistakes(fault, scenario)].map(
    ([key, message]) => ({ path: `${path}.${key}`, message }),
  );
}

export function faultCountMistakes(scenario: Scenario): readonly Mistake[] {
  const { faults, phases, weights } = scenario;
  if (faults.every(({ repeat, targets }) => repeat === undefined && targets === undefined)) return [];
  const membersOf = ({ targets }: Fault): number => (targets?.validator === "minority" ? weights.length : 1);
  const count = faults.reduce((sum, fault) => sum + occurrencesOf(fault, phases.faultsMs) * membersOf(fault), 0);
  return count <= FAULTS_MAX ? [] : [{ path: "faults", message: `must be at most ${FAULTS_MAX} with all repeats, and may be ${count}` }];
}

/** SC19: one line for each fault that the end of the fault phase cuts short, as `path: why`. */
export function timingWarnings(scenario: Scenario): readonly string[] {
  const { faultsMs } = scenario.phases;
  return clustersOf(scenario).flatMap(({ faults, signers, cluster }) => {
    const spans = [
      ...faults.flatMap((fault, index) => {
        const { when, action, forMs, repeat, isReverse } = fault;
        const atMs = when.on === "time" ? when.atMs + (occurrencesOf(fault, faultsMs) - 1) * (repeat?.everyMs ?? 0) : 0;
        // `stop` without `for` is read as a shutdown that is as long as the phase.
        const isOpenEnded = action.type === "upgrade" && forMs === faultsMs;
        return isReverse || isOpenEnded ? [] : { path: `faults[${index}]`, atMs, forMs, isTimed: when.on === "time" };
      }),
      ...(signers?.faults ?? []).map(({ atMs, forMs }, index) => ({ path: `signers.faults[${index}]`, atMs, forMs, isTimed: true })),
    ];
    return spans.flatMap(({ path, atMs, forMs = 0, isTimed }) => {
      if (atMs + forMs <= faultsMs) return [];
      const where = cluster === undefined ? path : `clusters[${cluster - 1}].${path}`;
      const left = `${isTimed ? "" : "at most "}${formatDuration(Math.max(0, faultsMs - atMs))}`;
      const why = `the fault phase ends at ${formatDuration(faultsMs)}; raise phases.faultsMs to ${formatDuration(atMs + forMs)} or more`;
      return `${where} lasts ${left} instead of ${formatDuration(forMs)}, because ${why}`;
    });
  });
}

type KeyMistake = readonly [key: string, message: string];

function roleMistakes(fault: Fault, scenario: Scenario): readonly KeyMistake[] {
  const { action, targets, isPermanent } = fault;
  if (targets === undefined) return [];
  const key = `action.${Object.keys(targets)[0]}`;
  if (targets.validator === "others") return [[key, "others needs a list of validators, as in from, to and groups"]];
  if (namesRole(fault, "minority") && minorityOf(candidatesOf(scenario), scenario).length === 0)
    return [[key, "there is no minority: each validator has a third of the weight or more"]];
  if (namesRole(fault, "leader") && faultOf(action).isPrepared)
    return [[key, `the target of ${faultOf(action).name} must be known before the run: use random or an index, not leader`]];
  if (namesRole(fault, "leader") && isPermanent && scenario.members !== undefined)
    return [[key, "with members, a validator that is lost forever must be known before the run: use random or an index, not leader"]];
  const [only] = targets.from ?? [];
  const isToItself =
    targets.from?.length === 1 && targets.to?.length === 1 && only === targets.to[0] && (only === "leader" || only === "random");
  return isToItself ? [["action.to", "must name somebody besides `from`: nobody sends to itself"]] : [];
}

function repeatMistakes(fault: Fault, { phases: { faultsMs } }: Scenario): readonly KeyMistake[] {
  const { when, action, forMs, repeat, isPermanent } = fault;
  if (repeat === undefined) return [];
  if (when.on !== "time") return [["every", 'goes with "at", not with "when"']];
  if (faultOf(action).isPrepared) return [["every", `${faultOf(action).name} happens only once: must be left out`]];
  if (isPermanent || (forMs === undefined ? !endsByItself(action) : forMs >= repeat.everyMs))
    return [["forMs", `must be shorter than "every", which is ${formatDuration(repeat.everyMs)}`]];
  const times = occurrencesOf(fault, faultsMs);
  if (times > REPEATS_MAX) return [["every", `gives ${times} repeats in the fault phase: must give at most ${REPEATS_MAX}`]];
  const lastMs = when.atMs + (times - 1) * repeat.everyMs;
  return times === 1 || lastMs < faultsMs
    ? []
    : [["times", `the last repeat begins at ${lastMs}: must lie within the fault phase, below ${faultsMs}`]];
}

function permanenceMistakes({ action, isPermanent, targets }: Fault, { signers, weights }: Scenario): readonly KeyMistake[] {
  if (isPermanent === undefined) return [];
  if (isInstant(action)) return [["forMs", `a ${action.type} is over at once: must be left out`]];
  if (action.type === "message") return [["forMs", "a message is sent only once: must not be forever"]];
  if (signers === undefined) return [];
  const validator = action.type === "crash" && targets === undefined ? action.validator : weights.length;
  const isWhole = validator < weights.length && !signers.validators.includes(validator);
  return isWhole ? [] : [["forMs", "with signers, forever goes only with a kill of a validator that has none, by its index; see lose"]];
}
