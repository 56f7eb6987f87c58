/** Runs a scripted scenario on the testnet that it needs. */

import { findRuntime } from "../../../node/command/runtimes.ts";
import type { LoadedChoice } from "../../../simulator/modules/choice.ts";
import { planModules } from "../../module_testnet.ts";
import type { ProcessScenarioCase } from "../cases.ts";
import type { ChaosRunOptions } from "../options.ts";
import { type ProcessRunOptions, runProcesses } from "../process_run.ts";
import { LOAD, runMixedReleases, type ScriptedResult } from "./mixed_releases.ts";
import { planProcessScenario } from "./plan.ts";

export async function runScripted(
  { scripted, checkout }: ProcessScenarioCase,
  run: Omit<ProcessRunOptions, "plan"> & LoadedChoice,
  { loadTestnetModules, finality, revision, regions }: ChaosRunOptions,
): Promise<ScriptedResult> {
  const { validators } = scripted;
  const { chaos, tell } = scripted.prepare(checkout);
  const common = { onLook: undefined, ...run, validators, chaos, tell, finality, revision, regions };
  if (scripted.traffic !== undefined) {
    const modules = (await loadTestnetModules?.()) ?? [];
    const modulePlans = planModules(modules, scripted.traffic, { application: "ledger", kept: undefined });
    const mixes = scripted.mixesRuntimes === true && findRuntime("node") !== undefined && findRuntime("deno") !== undefined;
    const traffic = { modules, modulePlans, receipts: true, load: scripted.load ?? LOAD };
    return runMixedReleases({ ...common, runtime: mixes ? "mixed" : run.runtime, traffic });
  }
  const loaded = run.modules.findLast(({ name }) => name === scripted.loadedModule);
  const needed = run.modules.filter(({ name }) => loaded?.state?.api.needs.some((api) => api.name === name));
  const modules = loaded && [...needed, { ...loaded, parameters: { ...loaded.parameters, ...scripted.parameters } }];
  const active = modules?.flatMap(({ name, state, parameters = {} }) => (state === undefined ? [] : { name, api: state.api, parameters }));
  if ((checkout ?? active) !== undefined) return runMixedReleases({ ...common, active });
  return runProcesses({ ...run, plan: planProcessScenario(scripted, common, chaos), tell });
}
