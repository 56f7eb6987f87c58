/** `sealstone chaos --list`: the built-in scenarios, with what each shows and the drivers that run it. */

import type { SimulatedModule } from "../../chaos/module_sim.ts";
import { findUnsimulated } from "../../chaos/scenario/kernel_faults.ts";
import { listLibrary } from "../../chaos/scenario/library.ts";
import { planProcesses } from "../../testnet/scenarios/plan.ts";
import type { ProcessScenario } from "../../testnet/scenarios/process_scenarios/scenario.ts";
import { readScenario } from "./cases.ts";
import type { DriverName } from "./options.ts";

export interface ListedScenario {
  readonly name: string;
  readonly drivers: readonly DriverName[];
  /** Real processes run it only with `--kernel`. */
  readonly needsKernel?: true;
  readonly purpose: string;
}

/** The scenarios to start with, one for each family of faults. */
const FEATURED = [
  "halves",
  "all_killed",
  "rolling_restart",
  "slow_leader",
  "lossy_wide_area",
  "disk_full",
  "clock_jump",
  "equivocating_leader",
  "withheld_shares",
  "members_partition",
];

const GROUPS = {
  "Both drivers:": "process,simulated",
  "Only real processes:": "process",
  "With --kernel, or --driver simulated:": "simulated,kernel",
  "Only with --kernel:": "kernel",
  "Only --driver simulated:": "simulated",
};

export function listScenarios(
  modules: readonly SimulatedModule[],
  processScenarios: readonly ProcessScenario[],
): readonly ListedScenario[] {
  const files = listLibrary(modules).map(({ name, purpose }): ListedScenario => {
    const scenario = readScenario(name, modules);
    const drivers = findUnsimulated(scenario) === undefined ? (["simulated"] as const) : [];
    if (planProcesses(scenario, modules).ok) return { name, drivers: ["process", ...drivers], purpose };
    return { name, drivers, ...(planProcesses(scenario, modules, { isKernel: true }).ok && { needsKernel: true }), purpose };
  });
  return [...files, ...processScenarios.map(({ name, purpose }): ListedScenario => ({ name, drivers: ["process"], purpose }))];
}

export function describeList(scenarios: readonly ListedScenario[], { all }: { readonly all: boolean }): string {
  const shown = all ? scenarios : FEATURED.flatMap((name) => scenarios.filter((each) => each.name === name));
  const width = Math.max(...shown.map(({ name }) => name.length));
  const groups = Object.entries(GROUPS).flatMap(([title, drivers]) => {
    const rows = shown.filter((row) => [...row.drivers, ...(row.needsKernel ? ["kernel"] : [])].join() === drivers);
    return rows.length === 0 ? [] : [title, ...rows.map(({ name, purpose }) => `  ${name.padEnd(width)}  ${purpose}`), ""];
  });
  const more = `Run one with --scenario NAME. --list --all shows ${scenarios.length - shown.length} more.`;
  return [...groups, ...(all ? [] : [more])].join("\n");
}
