/** What the simulator adds to the module list for declared modules: their clients and plans, the test module `lockers`, and the kernel's scenarios.
 *  It adds nothing to a scenario without the key `modules`. */

import { fileURLToPath } from "node:url";
import { kernelScript } from "../combined/kernel_script.ts";
import { allScriptActorsOf, type ScriptHooks, startScripts } from "../combined/script.ts";
import { createTwins } from "../combined/twins.ts";
import type { GenesisHooks } from "../workload/genesis.ts";
import type { ModelHooks } from "../workload/module_model.ts";
import type { WorkloadHooks } from "../workload/module_workload.ts";
import { type DeclaredHooks, isCombined } from "./declared.ts";
import { lockers1 } from "./lockers/api.ts";
import { models } from "./lockers/model.ts";
import { states } from "./lockers/state.ts";
import { createBundleDrawer, declaredGenesis, startDeclaredWorkload } from "./workload.ts";

type Named = DeclaredHooks & ScriptHooks & { readonly name: string };
type Files = { readonly directory?: string };

export function kernelSimsOf(listed: readonly Named[]): readonly (Named & GenesisHooks & ModelHooks & WorkloadHooks & Files)[] {
  const { name } = lockers1;
  const file = fileURLToPath(new URL("./lockers/state.ts", import.meta.url));
  const lockers = listed.some((each) => each.name === name) ? [] : states.map((state, at) => ({ name, state, model: models[at], file }));
  const modules = [...listed, ...lockers];
  const kernel: GenesisHooks & WorkloadHooks = {
    genesis: (keys) => declaredGenesis(keys, modules),
    startWorkload: (context) => startDeclaredWorkload(context, modules),
    createBundleDrawer: (keys) => createBundleDrawer(keys, modules),
  };
  const scripted = [...listed, { name: "kernel", scripts: (context) => [kernelScript(context)] } satisfies Named];
  const combined: GenesisHooks & ModelHooks & WorkloadHooks = {
    genesis: (keys) => ({ spenders: allScriptActorsOf(keys, scripted) }),
    startWorkload: (context) => void startScripts(context, scripted),
    createTestOracle: (context) => (isCombined(context.scenario) ? createTwins(context) : undefined),
  };
  return [...lockers, { name: "kernel", ...kernel, directory: import.meta.dirname }, { name: "combined", ...combined }];
}
