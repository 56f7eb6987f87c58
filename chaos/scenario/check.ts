/** Cross-field validation of a scenario: named validators exist, lists are consistent, times lie within their phase, and the expectation
 *  is achievable (SC2). schema.ts has checked each value by itself. */

import { isFirstVersion } from "../../types/modules/version_numbers.ts";
import { isInstant, storeLostBy } from "../faults/traits.ts";
import { faultCountMistakes, timingMistakes } from "./check_timing.ts";
import { matrixMistakes } from "./latency.ts";
import { lastingAtWorst, nodeCountOf } from "./losses.ts";
import type { Fault, FaultAction, MembersPlan, Scenario, Topology, Trigger } from "./manifest.ts";
import type { Mistake } from "./mistake.ts";
import { strategyNameOf } from "./strategies.ts";

export { lastingHonest, nodeCountOf } from "./losses.ts";
export type { Mistake };

/** A shorter measurement of speed says little. */
const MEASURED_MS_MIN = 2_000;

/** All mistakes, in the order of the file. */
export function scenarioMistakes(scenario: Scenario): readonly Mistake[] {
  return [
    ...topologyMistakes(scenario.topology, scenario.weights.length),
    ...protocolMistakes(scenario),
    ...stateSyncMistakes(scenario),
    ...workloadMistakes(scenario),
    ...sealingMistakes(scenario),
    ...builderMistakes(scenario),
    ...marketMistakes(scenario),
    ...memberMistakes(scenario),
    ...moduleMistakes(scenario),
    ...signerMistakes(scenario),
    ...scenario.faults.flatMap((fault, index) => faultMistakes(fault, `faults[${index}]`, scenario)),
    ...faultCountMistakes(scenario),
    ...byzantineMistakes(scenario),
    ...expectationMistakes(scenario),
    ...speedMistakes(scenario),
  ];
}

function topologyMistakes(topology: Topology, count: number): Mistake[] {
  if (topology.type === "uniform") return [];
  const { regions, matrix } = topology;
  const mistakes = matrixMistakes(matrix).map((message) => ({ path: "topology.matrix", message }));
  if (regions.length !== count)
    mistakes.push({ path: "topology.regions", message: `must name ${count} regions, one per validator, not ${regions.length}` });
  for (const [index, region] of regions.entries()) {
    if (matrix.regions.includes(region)) continue;
    mistakes.push({
      path: `topology.regions[${index}]`,
      message: `the matrix has no region ${JSON.stringify(region)}; it has ${matrix.regions.join(", ")}`,
    });
  }
  return mistakes;
}

function protocolMistakes({ protocol: { deltaMsMin, deltaMsMax } }: Scenario): Mistake[] {
  return deltaMsMin <= deltaMsMax ? [] : [{ path: "protocol.deltaMsMin", message: `must not exceed deltaMsMax, which is ${deltaMsMax}` }];
}

function stateSyncMistakes({ protocol, weights, sealing, expectStateSync = [] }: Scenario): Mistake[] {
  const mistakes: Mistake[] = [];
  if (protocol.commonHeightsApart === undefined) {
    const message = "needs protocol.commonHeightsApart, or no run is long enough for a snapshot";
    if (protocol.prunes === true) mistakes.push({ path: "protocol.prunes", message });
    if (expectStateSync.length > 0) mistakes.push({ path: "expectStateSync", message });
  }
  if (protocol.prunes === true && sealing !== undefined)
    mistakes.push({ path: "protocol.prunes", message: "cannot be used with sealing, which needs more blocks than are kept" });
  for (const [index, validator] of expectStateSync.entries())
    if (validator >= weights.length) mistakes.push({ path: `expectStateSync[${index}]`, message: `must be below ${weights.length}` });
  return mistakes;
}

function workloadMistakes({ workload: { clients, perSecond, burst, squatter, mix }, phases, application }: Scenario): Mistake[] {
  if (squatter !== undefined && application !== "ledger")
    return [{ path: "workload.squatter", message: "asks for the ledger: must be left out" }];
  if (burst !== undefined && burst.atMs + burst.forMs > phases.faultsMs)
    return [{ path: "workload.burst", message: `must lie within the fault phase: it ends after ${phases.faultsMs}` }];
  const isIdle = clients === 0 || perSecond === 0;
  const total = Object.values(mix).reduce((sum, share) => sum + share, 0);
  return isIdle || total > 0 ? [] : [{ path: "workload.mix", message: "must give at least one kind a share above 0, or set clients to 0" }];
}

function sealingMistakes({ sealing, application, weights, workload, phases }: Scenario): Mistake[] {
  if (sealing === undefined) return [];
  const mistakes: Mistake[] = [];
  if (application !== "ledger") mistakes.push({ path: "sealing", message: "asks for the ledger: must be left out" });
  if (weights.some((weight) => weight !== weights[0]))
    mistakes.push({ path: "sealing", message: "asks for equal weights: must be left out" });
  if (sealing.perSecond > 0 && Object.values(sealing.mix).every((share) => share === 0)) {
    mistakes.push({ path: "sealing.mix", message: "must give at least one kind a share above 0, or set perSecond to 0" });
  }
  if (sealing.largeBursts !== undefined && (sealing.perSecond === 0 || workload.clients === 0)) {
    mistakes.push({ path: "sealing.largeBursts", message: "needs workload.clients and sealing.perSecond above 0" });
  }
  if (sealing.largeBursts?.some(({ atMs }) => atMs >= phases.faultsMs) === true) {
    mistakes.push({ path: "sealing.largeBursts", message: "must lie within the fault phase" });
  }
  return mistakes;
}

function builderMistakes({ builders, application }: Scenario): Mistake[] {
  if (builders === undefined) return [];
  if (application !== "ledger") return [{ path: "builders", message: "asks for the ledger: must be left out" }];
  return builders.flatMap(({ strategy, file, fails }, index) => {
    const kinds = [strategy !== "plain" && strategy !== "aggressive", file !== undefined, fails === true].filter((has) => has);
    return kinds.length > 1 ? { path: `builders[${index}]`, message: "takes only one of file, fails and a Byzantine strategy" } : [];
  });
}

function marketMistakes({ markets, modules, application }: Scenario): Mistake[] {
  if (markets === undefined) return [];
  if (application !== "ledger") return [{ path: "markets", message: "asks for the ledger: must be left out" }];
  const needsTraders = markets.upgradeAtMs !== undefined || markets.strategies !== undefined;
  if (markets.flood === true && needsTraders) return [{ path: "markets.flood", message: "goes without upgradeAtMs and strategies" }];
  if (markets.upgradeAtMs === undefined) return [];
  const path = "markets.upgradeAtMs";
  if (!isFirstVersion(markets.version)) return [{ path, message: "needs version: 1" }];
  return (modules?.upgrades.length ?? 0) > 0 ? [{ path, message: "goes without modules.upgrades, whose plans would replace it" }] : [];
}

function moduleMistakes({ modules, application, weights }: Scenario): Mistake[] {
  if (modules === undefined) return [];
  const lists = [
    ["genesis", modules.genesis] as const,
    ...modules.upgrades.map((step, at) => [`upgrades[${at}].modules`, step.modules] as const),
  ];
  const repeating = lists.filter(([, choices]) => new Set(choices.map(({ name }) => name)).size < choices.length);
  return [
    ...(application === "ledger" ? [] : [{ path: "modules", message: "asks for the ledger: must be left out" }]),
    ...repeating.map(([path]) => ({ path: `modules.${path}`, message: "must name each module once" })),
    ...modules.lacking.flatMap(({ validator }, at) => indexMistakes([validator], `modules.lacking[${at}].validator`, weights.length)),
  ];
}

function signerMistakes({ signers, weights, byzantine, members, phases, expect }: Scenario): Mistake[] {
  if (signers === undefined) return [];
  const { validators, faults } = signers;
  const mistakes = listMistakes(validators, "signers.validators", weights.length);
  if (expect !== "pass") mistakes.push({ path: "signers", message: "asks for expect: pass: must be left out" });
  if (signers.expectLease === true && members !== undefined)
    mistakes.push({ path: "signers.expectLease", message: "needs a fixed set of validators: must be left out with members" });
  if (byzantine.some(({ validator }) => validators.includes(validator)))
    mistakes.push({ path: "signers.validators", message: "must name no Byzantine validator, whose strategies need local keys" });
  for (const [index, { type, validator, atMs, forMs }] of faults.entries()) {
    const path = `signers.faults[${index}]`;
    if (!validators.includes(validator)) mistakes.push({ path: `${path}.validator`, message: "must be one of signers.validators" });
    if (type === "lose" && forMs !== undefined)
      mistakes.push({ path: `${path}.for`, message: "a lost node never returns: must be left out" });
    if (type === "lose" && faults.slice(0, index).some((other) => other.type === type && other.validator === validator))
      mistakes.push({ path: `${path}.validator`, message: "has lost a node already: must keep its other one" });
    if (atMs >= phases.faultsMs)
      mistakes.push({ path: `${path}.at`, message: `must lie within the fault phase: below ${phases.faultsMs}` });
  }
  return mistakes;
}

function memberMistakes({ members, application, weights, phases, expect }: Scenario): Mistake[] {
  if (members === undefined) return [];
  const { seats, changes } = members;
  const mistakes: Mistake[] = [];
  if (application !== "ledger" || expect !== "pass" || weights.some((weight) => weight !== 1))
    mistakes.push({ path: "members", message: "asks for the ledger, weights of 1 and expect: pass: must be left out" });
  if (seats > weights.length) mistakes.push({ path: "members.seats", message: `must not exceed the ${weights.length} validators` });
  const named = new Set<number>();
  function name(path: string, { validator, isSeated }: { readonly validator: number; readonly isSeated: boolean }): void {
    const [min, max] = isSeated ? [0, seats - 1] : [seats, weights.length - 1];
    const who = isSeated
      ? `is active at genesis: 0 to ${max}`
      : `runs and is not active at genesis: from ${min} on, below ${weights.length}`;
    if (validator < min || validator > max) mistakes.push({ path, message: `must be a validator that ${who}` });
    else if (named.has(validator)) mistakes.push({ path, message: `validator ${validator} is in another change: must be named once` });
    named.add(validator);
  }
  for (const [index, change] of changes.entries()) {
    const path = `members.changes[${index}]`;
    name(`${path}.validator`, { validator: change.validator, isSeated: change.type !== "join" });
    if (change.type === "rotate" && change.to !== change.validator) name(`${path}.to`, { validator: change.to, isSeated: false });
    if (change.atMs >= phases.faultsMs)
      mistakes.push({ path: `${path}.atMs`, message: `must lie within the fault phase: below ${phases.faultsMs}` });
  }
  for (const [index, validator] of (members.silent ?? []).entries()) name(`members.silent[${index}]`, { validator, isSeated: true });
  return mistakes;
}

/** SC7: the number of failures that every validator set of the chain tolerates, including the smallest that its changes can produce. */
export function sparedByEverySet({ seats, changes }: MembersPlan): number {
  const going = changes.filter(({ type }) => type === "leave" || type === "expel").length;
  return Math.floor((Math.max(4, seats - going) - 1) / 3);
}

function faultMistakes(fault: Fault, path: string, scenario: Scenario): Mistake[] {
  const { when, action, forMs } = fault;
  const mistakes = [
    ...triggerMistakes(when, `${path}.when`, scenario),
    ...actionMistakes(fault, `${path}.action`, nodesOf(action, scenario)),
    ...timingMistakes(fault, path, scenario),
  ];
  if (action.type === "lateStart" && !(when.on === "time" && when.atMs === 0)) {
    mistakes.push({ path: `${path}.when`, message: "lateStart begins with the run: must be at time 0" });
  }
  if (isInstant(action) && forMs !== undefined)
    mistakes.push({ path: `${path}.forMs`, message: `a ${action.type} is over at once: must be left out` });
  if (action.type === "wrongResult" && scenario.application !== "null")
    mistakes.push({
      path: `${path}.action`,
      message: 'wrongResult needs application: "null", whose state root shows every such change',
    });
  return mistakes;
}

/** Link, crash and disk faults apply to builders too. Permanent loss of a store applies only to validators. */
function nodesOf(action: FaultAction, scenario: Scenario): number {
  return storeLostBy(action) === undefined ? nodeCountOf(scenario) : scenario.weights.length;
}

function triggerMistakes(when: Trigger, path: string, { weights, phases }: Scenario): Mistake[] {
  const mistakes =
    "validator" in when && when.validator !== undefined ? indexMistakes([when.validator], `${path}.validator`, weights.length) : [];
  if (when.on === "time" && when.atMs >= phases.faultsMs) {
    mistakes.push({ path: `${path}.atMs`, message: `must lie within the fault phase: below ${phases.faultsMs}` });
  }
  return mistakes;
}

function actionMistakes({ action, targets }: Fault, path: string, count: number): Mistake[] {
  if ("validator" in action) return indexMistakes([action.validator], `${path}.validator`, count);
  if (action.type === "custom") return [];
  if (action.type === "partition") {
    return action.groups.flatMap((group, index) => listMistakes(group, `${path}.groups[${index}]`, count));
  }
  if (action.type === "message") {
    const { from, to } = action.message;
    const mistakes = [...indexMistakes([from], `${path}.message.from`, count), ...indexMistakes([to], `${path}.message.to`, count)];
    if (from === to) mistakes.push({ path: `${path}.message.to`, message: "must differ from `from`: nobody sends to itself" });
    return mistakes;
  }
  const mistakes = [...listMistakes(action.from, `${path}.from`, count), ...listMistakes(action.to, `${path}.to`, count)];
  if (targets === undefined && action.from.length === 1 && action.to.length === 1 && action.from[0] === action.to[0]) {
    mistakes.push({ path: `${path}.to`, message: "must name somebody besides `from`: nobody sends to itself" });
  }
  return mistakes;
}

function listMistakes(validators: readonly number[], path: string, count: number): Mistake[] {
  const mistakes = validators.flatMap((validator, index) => indexMistakes([validator], `${path}[${index}]`, count));
  if (new Set(validators).size !== validators.length) mistakes.push({ path, message: "must name each validator once" });
  return mistakes;
}

function indexMistakes(validators: readonly number[], path: string, count: number): Mistake[] {
  const message = `must be a validator from 0 to ${count - 1}`;
  return validators.filter((validator) => validator >= count).map(() => ({ path, message }));
}

function byzantineMistakes({ byzantine, weights }: Scenario): Mistake[] {
  const seen = new Set<string>();
  return byzantine.flatMap(({ validator, strategy }, index) => {
    const mistakes = indexMistakes([validator], `byzantine[${index}].validator`, weights.length);
    const key = `${validator} ${strategyNameOf(strategy)}`;
    if (seen.has(key))
      mistakes.push({
        path: `byzantine[${index}]`,
        message: `validator ${validator} has the strategy ${strategyNameOf(strategy)} already: must be named once`,
      });
    seen.add(key);
    return mistakes;
  });
}

/** `pass` and `stall` end with a healed cluster that must make progress; `break` needs enough Byzantine weight. */
function expectationMistakes(scenario: Scenario): Mistake[] {
  const { weights, byzantine, expect } = scenario;
  const total = sumOf(weights);
  if (scenario.members !== undefined) {
    const [gone, spared] = [weights.length - lastingAtWorst(scenario).length, sparedByEverySet(scenario.members)];
    const message = `${gone} validators are Byzantine or lost for good, and the smallest set can do without ${spared}`;
    return gone > spared ? [{ path: "expect", message }] : [];
  }
  if (expect === "break") {
    const byzantineValidators = [...new Set(byzantine.map(({ validator }) => validator))];
    const weight = sumOf(byzantineValidators.map((validator) => weights[validator] ?? 0));
    if (3 * weight >= total) return [];
    return [
      { path: "expect", message: `break needs Byzantine validators with at least a third of the weight: they have ${weight} of ${total}` },
    ];
  }
  const weight = sumOf(lastingAtWorst(scenario).map((validator) => weights[validator] ?? 0));
  if (3 * weight > 2 * total) return [];
  const who = "honest validators that no fault takes for good";
  return [{ path: "expect", message: `${expect} needs more than two thirds of the weight in ${who}: they have ${weight} of ${total}` }];
}

export function speedMistakes({ expectSpeed, expect, phases, clusters }: Scenario): Mistake[] {
  if (expectSpeed === undefined) return [];
  if (expect !== "pass" || clusters !== undefined) return [{ path: "expectSpeed", message: "needs expect: pass, and a single cluster" }];
  const leastMs = expectSpeed.fromMs + MEASURED_MS_MIN;
  return phases.faultsMs >= leastMs
    ? []
    : [{ path: "expectSpeed", message: `needs time to measure: phases.faultsMs of ${leastMs} or more` }];
}

const sumOf = (weights: readonly number[]): number => weights.reduce((sum, weight) => sum + weight, 0);
