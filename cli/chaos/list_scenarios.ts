/** Finds out which drivers run each built-in scenario. That reads and plans every file, so `chaos --list` shows the stored result. */

import type { SimulatedModule } from "../../chaos/module_sim.ts";
import { listLibrary } from "../../chaos/scenario/library.ts";
import { findUnsimulated } from "../../simulator/unsimulated.ts";
import { planProcesses } from "../../testnet/scenarios/plan.ts";
import type { ProcessScenario } from "../../testnet/scenarios/process_scenarios/scenario.ts";
import { readScenario } from "./cases.ts";
import type { ListedScenario } from "./list.ts";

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
