/** Runs a scripted scenario on the testnet that it needs. */

import { type LoadedChoice, withChosen } from "../../chaos/modules/choice.ts";
import { runProbe } from "../../chaos/modules/probe.ts";
import { scenario } from "../../chaos/scenario/build.ts";
import { findRuntime } from "../../command/runtimes.ts";
import { planModules } from "../../testnet/modules/module_testnet.ts";
import { type ProcessRunOptions, runProcesses } from "../../testnet/scenarios/process_run.ts";
import { hasOwnLoad, loadedBy } from "../../testnet/scenarios/process_scenarios/loading.ts";
import {
  LOAD,
  type MixedReleasesOptions,
  runMixedReleases,
  type ScriptedResult,
} from "../../testnet/scenarios/process_scenarios/mixed_releases.ts";
import { planProcessScenario } from "../../testnet/scenarios/process_scenarios/plan.ts";
import type { ProcessScenario } from "../../testnet/scenarios/process_scenarios/scenario.ts";
import type { ProcessScenarioCase } from "./cases.ts";
import type { ChaosRunOptions } from "./options.ts";

export async function runScripted(
  { scripted, checkout }: ProcessScenarioCase,
  run: Omit<ProcessRunOptions, "plan"> & LoadedChoice,
  options: ChaosRunOptions,
): Promise<ScriptedResult> {
  const { finality, revision, regions, seed } = options;
  const { chaos, tell } = scripted.prepare(checkout);
  const common = { onLook: undefined, ...run, validators: scripted.validators, chaos, tell, finality, revision, regions, seed };
  if (!hasOwnLoad(scripted)) return runProcesses({ ...run, plan: planProcessScenario(scripted, common, chaos), tell });
  const probed = scenario(scripted.name, { seed: seed ?? 1, ...(revision !== undefined && { revision }) }).build();
  const { violation, checks } = runProbe(withChosen(probed, run), run.modules, run.tally);
  if (violation !== undefined) return { findings: [violation], checks, faults: [] };
  const result = await runMixedReleases(await withOwnLoad(scripted, common, options));
  return { ...result, checks: [...result.checks, ...checks] };
}

async function withOwnLoad(
  scripted: ProcessScenario,
  run: MixedReleasesOptions & LoadedChoice,
  options: ChaosRunOptions,
): Promise<MixedReleasesOptions> {
  const modules = (await options.loadTestnetModules?.()) ?? [];
  const mixed = { ...run, loaded: { ...loadedBy(scripted, options), modules } };
  if (scripted.traffic !== undefined) {
    const modulePlans = planModules(modules, scripted.traffic, { application: "ledger", kept: undefined });
    const mixes = scripted.mixesRuntimes === true && findRuntime("node") !== undefined && findRuntime("deno") !== undefined;
    const drawn = scripted.hasOnlyTransfers === true ? undefined : modulePlans.findLast(({ activates }) => activates)?.name;
    const traffic = { modules, modulePlans, moduleName: mixed.loaded.moduleName ?? drawn, receipts: true, load: scripted.load ?? LOAD };
    return { ...mixed, runtime: mixes ? "mixed" : run.runtime, traffic };
  }
  const loaded = run.modules.findLast(({ name }) => name === scripted.loadedModule);
  const needed = run.modules.filter(({ name }) => loaded?.state?.api.needs.some((api) => api.name === name));
  const all = loaded && [...needed, { ...loaded, parameters: { ...loaded.parameters, ...scripted.parameters } }];
  const active = all?.flatMap(({ name, state, parameters = {} }) => (state === undefined ? [] : { name, api: state.api, parameters }));
  return { ...mixed, active, traffic: scripted.load === undefined ? undefined : { load: scripted.load } };
}
