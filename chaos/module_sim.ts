/** What a module's `sim/index.ts` exports, and how the module list is loaded for simulated runs and chaos scenarios.
 *  SIM8 The simulator imports no module. It receives the list as an argument and calls each module's hooks in list order. */

import type { ModuleState } from "../ledger/modules/interface.ts";
import type { ScriptHooks } from "./combined/script.ts";
import { kernelSimsOf } from "./modules/kernel_sim.ts";
import type { MutationHooks } from "./modules/mutation_hooks.ts";
import type { ScenarioHooks } from "./scenario/corpus.ts";
import type { Scenario } from "./scenario/manifest.ts";
import type { Fixture } from "./workload/fixture.ts";
import type { GenesisHooks } from "./workload/genesis.ts";
import type { ModelHooks } from "./workload/module_model.ts";
import type { WorkloadHooks } from "./workload/module_workload.ts";
import type { Scheduler } from "./workload/scheduler.ts";

/** Every hook is optional. In a scenario that does not use the module, its hooks must add nothing, so that the trace stays the same. */
export interface ModuleSim extends GenesisHooks, ModelHooks, WorkloadHooks, ScriptHooks, ScenarioHooks, MutationHooks<SimulatedModule> {
  /** MK44: replaces the module's verifier in simulated runs, so that its workload can send tokens in place of proofs. */
  readonly verifyProof?: ModuleState["verifyProof"];
  /** SIM9: called once before a simulated run, for clients and invariants that span clusters. Returns, by cluster, hooks that replace the
   *  module's own in this run. Real processes do not call it. */
  connectClusters?(run: ConnectedClusters): readonly ClusterHooks[] | undefined;
  /** Adds further clusters to the scenario of a seed under `--module NAME`. `withModules` activates in one what the first has got. */
  extendSeed?(scenario: Scenario, withModules: (scenario: Scenario) => Scenario): Scenario;
}

export interface ConnectedClusters {
  /** From cluster 0 on. */
  readonly fixtures: readonly Fixture[];
  readonly scheduler: Pick<Scheduler, "nowUs" | "after">;
}

export type ClusterHooks = Pick<ModuleSim, "startWorkload" | "createTestOracle">;

/** The part of an entry of the module list that the simulator needs. */
export interface SimulatorModuleEntry {
  readonly api: { readonly name: string };
  readonly state: () => Promise<{ readonly state: ModuleState }>;
  readonly sim?: () => Promise<{ readonly sim: ModuleSim }>;
}

/** A module with all its parts loaded, because a run is synchronous. */
export interface SimulatedModule extends ModuleSim {
  readonly name: string;
}

export async function loadModules(entries: readonly SimulatorModuleEntry[]): Promise<readonly SimulatedModule[]> {
  const listed = await Promise.all(entries.map(loadModule));
  return [...listed, ...kernelSimsOf(listed)];
}

async function loadModule(entry: SimulatorModuleEntry): Promise<SimulatedModule> {
  const loaded = await entry.sim?.();
  const [{ state }, verifyProof] = [await entry.state(), loaded?.sim.verifyProof];
  return { ...loaded?.sim, name: entry.api.name, state: verifyProof === undefined ? state : { ...state, verifyProof } };
}
