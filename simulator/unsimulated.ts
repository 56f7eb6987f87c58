/** What a scenario can ask for and the simulator cannot do (KN5). */

import { faultOf } from "../chaos/faults/index.ts";
import { type DeclaredHooks, findChoiceError } from "../chaos/modules/declared.ts";
import { clustersOf } from "../chaos/scenario/clusters.ts";
import type { Scenario } from "../chaos/scenario/manifest.ts";
import { SIMULATED_FAULTS } from "./cluster/fault_table.ts";

/** Why the simulator refuses the scenario with these modules, as `path: why`. Undefined if it can run it. */
export function findRefusal(scenario: Scenario, modules: readonly DeclaredHooks[]): string | undefined {
  for (const each of clustersOf(scenario)) {
    const error = findChoiceError(each, modules) ?? findUnsimulated(each);
    if (error !== undefined) return each.cluster === undefined ? error : `clusters[${each.cluster - 1}].${error}`;
  }
  return undefined;
}

/** Why the simulator cannot run this cluster. Undefined if it can. */
export function findUnsimulated({ faults, workload }: Pick<Scenario, "faults" | "workload">): string | undefined {
  if (workload.consistency !== undefined) return "workload.consistency: needs chaos on real processes: simulated validators have no RPC";
  for (const [index, { action }] of faults.entries()) {
    const { name } = faultOf(action);
    const row = SIMULATED_FAULTS[name];
    if ("unsupported" in row) return `faults[${index}]: ${name} ${row.unsupported}`;
  }
  return undefined;
}
