/** Translates a scenario into a plan for real processes: which start, the delays between them, and the schedule of faults.
 *
 *  TN10: whatever cannot be done on real processes is reported by its path in the scenario before anything starts; nothing is left out or
 *  replaced. Each fault has a row in `../faults/table.ts`, and each other part of a scenario a file in `parts/`. */

import { stallGraceMs } from "../../chaos/checks/stall.ts";
import { faultOf } from "../../chaos/faults/index.ts";
import { defaultDurationMsOf, heldBy } from "../../chaos/faults/traits.ts";
import { choicesOf, type DeclaredHooks, findChoiceError, findChosen } from "../../chaos/modules/declared.ts";
import { clustersOf } from "../../chaos/scenario/clusters.ts";
import { faultText } from "../../chaos/scenario/describe.ts";
import { takenForeverBy } from "../../chaos/scenario/losses.ts";
import type { Fault, Scenario, Trigger } from "../../chaos/scenario/manifest.ts";
import { unfoldFaults } from "../../chaos/scenario/unfold.ts";
import type { GenesisHooks } from "../../chaos/workload/genesis.ts";
import { assert } from "../../types/assert.ts";
import type { ChaosRun } from "../control/chaos_run.ts";
import type { FaultActs } from "../faults/kinds/kind.ts";
import { planOf } from "../faults/table.ts";
import { kernelObstacles } from "../kernel/obstacles.ts";
import { TESTNET_VALIDATORS_MAX } from "../options/options.ts";
import { chainOf } from "./chain.ts";
import type { CustomFaults } from "./custom_faults.ts";
import { PARTS } from "./parts/all.ts";

export interface ProcessPlan {
  /** With one fault for each repeat, and indices for all roles but the leader. */
  readonly scenario: Scenario;
  /** The scenario as it was given, and for each fault of `scenario` the index of the given one that it comes from. */
  readonly written: { readonly scenario: Scenario; readonly origins: readonly number[] };
  readonly validators: number;
  readonly application: "ledger" | "null";
  /** The code of the scenario's modules that are not in the list. */
  readonly applicationFile: string | undefined;
  readonly chaos: ChaosRun;
  readonly faults: readonly PlannedFault[];
  /** CF41: the code of the faults of type `custom`. */
  readonly customFaults?: CustomFaults | undefined;
  /** CF8: the fault as it begins under this leader. If it lasts forever, the validators that it takes join `chaos.exempt`. */
  aim(fault: PlannedFault, leader: number): PlannedFault;
  /** The time by which all faults have ended. */
  readonly healMs: number;
  /** Blocks that were in flight when the quorum was lost may still become final for this long. */
  readonly graceMs: number;
  /** The longest time that a connected quorum may need for a block: a failed view, a heartbeat and a retransmission, each at its slowest. */
  readonly stillMsMax: number;
  /** After the heal, the cluster must have recovered within this time. */
  readonly settleMsMax: number;
}

export interface PlannedFault extends FaultActs {
  /** The fault's index in the scenario. */
  readonly index: number;
  readonly fault: Fault;
  /** A description for display. */
  readonly label: string;
  /** Times count from the first final block. */
  readonly when: Trigger;
  /** The heal may end the fault earlier. */
  readonly lastsMs: number;
  /** The validator whose process this fault holds exclusively, if any. */
  readonly process: number | undefined;
}

export type PlanResult =
  /** `others` are the plans of the clusters after the first. */
  | { readonly ok: true; readonly plan: ProcessPlan; readonly others?: readonly ProcessPlan[] }
  /** One line for each thing that cannot be done, as `path: why`. */
  | { readonly ok: false; readonly obstacles: readonly string[] };

interface FaultChoice {
  readonly customFaults?: CustomFaults | undefined;
  /** KN4: the kernel makes the faults that it can. */
  readonly isKernel?: boolean;
}

export function planProcesses(
  scenario: Scenario,
  modules: readonly (GenesisHooks & DeclaredHooks)[],
  choice: FaultChoice = {},
): PlanResult {
  const results = clustersOf(scenario).map((each) => planCluster(each, modules, choice));
  const obstacles = results.flatMap((result, cluster) =>
    result.ok ? [] : result.obstacles.map((text) => (cluster === 0 ? text : `clusters[${cluster - 1}].${text}`)),
  );
  if (choice.isKernel === true) obstacles.push(...kernelObstacles(scenario));
  const [plan, ...others] = results.flatMap((result) => (result.ok ? [result.plan] : []));
  if (plan === undefined || obstacles.length > 0) return { ok: false, obstacles };
  return { ok: true, plan, ...(others.length > 0 && { others }) };
}

function planCluster(given: Scenario, modules: readonly (GenesisHooks & DeclaredHooks)[], choice: FaultChoice): PlanResult {
  const unfolded = unfoldFaults(given);
  const { scenario, origins } = unfolded;
  const { weights, protocol, phases, application, seed } = scenario;
  const faults = scenario.faults.map((fault, index) => plannedFault(fault, index, choice));
  const [applicationFile, ...otherFiles] = new Set(
    choicesOf(scenario.modules).flatMap((choice) => findChosen(modules, choice)?.file ?? []),
  );
  const obstacles = [
    ...[findChoiceError(scenario, modules)].filter((error) => error !== undefined),
    ...otherFiles.map(() => "modules: a real validator loads one application file, and this scenario has a module of its own"),
    ...(scenario.protocol.ledgerMs === undefined ? [] : ["protocol.ledgerMs: exists only in the simulator"]),
    ...(scenario.protocol.barrierMs === undefined ? [] : ["protocol.barrierMs: exists only in the simulator"]),
    ...(weights.length <= TESTNET_VALIDATORS_MAX ? [] : [`validators: more than ${TESTNET_VALIDATORS_MAX} exist only in the simulator`]),
    ...(scenario.signers === undefined ? [] : ["signers: exists only in the simulator"]),
    ...PARTS.flatMap((part) => part.obstacles(given)),
    ...faults.slice(0, given.faults.length).flatMap((fault) => (typeof fault === "string" ? [fault] : [])),
    ...overlaps(given),
  ];
  if (obstacles.length > 0) return { ok: false, obstacles };
  const planned = faults.filter((fault) => typeof fault !== "string");
  const watches = planned.flatMap(({ index, when }) => (when.on === "time" ? [] : [{ fault: index, when }]));
  const begin = PARTS.flatMap((part) => part.setup?.(scenario) ?? []);
  const chaos: ChaosRun = { timing: protocol, chain: chainOf(scenario, modules), late: [], begin, watches, seed };
  Object.assign(chaos, ...PARTS.map((part) => part.chaos?.(scenario) ?? {}));
  const exempt = [...(chaos.exempt ?? [])];
  const plan: ProcessPlan = {
    scenario,
    written: { scenario: given, origins },
    validators: weights.length,
    application,
    applicationFile,
    chaos: { ...chaos, exempt },
    faults: planned,
    customFaults: choice.customFaults,
    aim({ index }, leader) {
      const aimed = plannedFault(unfolded.aim(index, leader), index, choice);
      assert(typeof aimed !== "string", "a role does not change the kind of a fault");
      exempt.push(...takenForeverBy(aimed.fault, scenario));
      return aimed;
    },
    healMs: phases.faultsMs,
    graceMs: stallGraceMs(scenario),
    stillMsMax: 3 * protocol.deltaMsMax + protocol.heartbeatMs + 8 * protocol.resendMs,
    settleMsMax: phases.settleMsMax,
  };
  return { ok: true, plan };
}

/** Plans a fault, or returns why that is impossible. */
function plannedFault(fault: Fault, index: number, { isKernel = false, customFaults = {} }: FaultChoice): PlannedFault | string {
  const { when, action } = fault;
  const slot = `faults[${index}]`;
  const label = faultText(fault);
  const plan = planOf(action, { isKernel });
  if ("unsupported" in plan) return `${slot}: ${faultOf(action).name} ${plan.unsupported}`;
  const planned = { index, fault, label, when, lastsMs: lastsMs(fault), process: heldBy(action), ...plan(action, { slot, label }) };
  if (action.type !== "custom") return planned;
  if (!Object.hasOwn(customFaults, action.name)) return `${slot}: custom needs runScenario with faults: { ${action.name}: defineFault(…) }`;
  return { ...planned, unit: customFaults[action.name]?.unit ?? faultOf(action).unit };
}

const lastsMs = ({ action, forMs, isPermanent }: Fault): number =>
  (isPermanent ? undefined : (forMs ?? defaultDurationMsOf(action))) ?? Number.POSITIVE_INFINITY;

/** Finds faults that would kill, pause or delay the same process at the same time. Those with a role wait for the process (CF4). */
function overlaps({ faults, phases }: Scenario): readonly string[] {
  const spans = faults.flatMap((fault, index) => {
    const { when, action, targets } = fault;
    if (targets !== undefined) return [];
    const validator = heldBy(action);
    if (validator === undefined || when.on !== "time") return [];
    return [{ index, validator, from: when.atMs, to: Math.min(phases.faultsMs, when.atMs + lastsMs(fault)) }];
  });
  return spans.flatMap(({ index, validator, from }) => {
    const other = spans.find((each) => each.validator === validator && each.index !== index && each.from <= from && from <= each.to);
    if (other === undefined || (other.from === from && other.index > index)) return [];
    return [`faults[${index}]: validator ${validator} is not running then, because of faults[${other.index}]`];
  });
}
