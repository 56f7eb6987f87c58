/** `--application FILE` and `--module NAME` of `simulate` and `chaos`: loads the module, and adds it to each scenario. */

import { resolve } from "node:path";
import { CommandFailure } from "../../command/failure.ts";
import { checkBuilderFile } from "../../node/builder/file_thread.ts";
import { loadApplication, withApplication } from "../../node/modules/application_file.ts";
import { consortium } from "../../types/modules/consortium.ts";
import { meantHint } from "../../types/near.ts";
import { loadModules, type ModuleSim, type SimulatedModule, type SimulatorModuleEntry } from "../module_sim.ts";
import { withBuilderFile } from "../scenario/builder_files.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { isConsortiumRun } from "../workload/genesis.ts";
import { loadMonitored } from "./application/chaos_file.ts";
import { withUpgrades } from "./application/replaced.ts";
import type { ModuleOptions } from "./choice_options.ts";
import { withMembers } from "./consortium_run.ts";
import { choicesOf, declaredOf, needsLegacy } from "./declared.ts";
import { wrapHostFunctions } from "./host_reads.ts";
import { WATCHDOG } from "./watchdog.ts";

export interface LoadedChoice {
  readonly modules: readonly SimulatedModule[];
  /** The modules that every scenario gets. */
  readonly chosen: readonly string[];
  /** The builder that every scenario gets. */
  readonly builderFile?: string | undefined;
}

const PER_SECOND_MAX = 20;
/** However small a scenario's blocks are, so many hold all that the module's clients send. */
const BLOCKS_OF_LOAD_MAX = 40;
/** A handler's own frames lie below about ten of the kernel's model. */
const STACK_FRAMES = 40;

let copies = 0;

/** Throws CommandFailure "usage". */
export async function loadChoice(
  entries: readonly SimulatorModuleEntry[],
  { applicationFile: file, moduleName, builderFile }: ModuleOptions,
): Promise<LoadedChoice> {
  if (builderFile !== undefined) checkBuilderFile(resolve(builderFile));
  if ((file ?? moduleName) !== undefined) {
    wrapHostFunctions();
    Error.stackTraceLimit = STACK_FRAMES;
  }
  const all = await withApplication(entries, file, file === undefined ? {} : { observe: WATCHDOG.observer() });
  const hooks = file === undefined ? [] : await loadApplicationHooks(file);
  // The application's versions come last. The kernel's clients get the list as it is loaded, so it must have their hooks.
  const firstOwn = all.length - hooks.length;
  const loaded = await loadModules(
    all.map((entry, at) => (at < firstOwn ? entry : { ...entry, sim: () => Promise.resolve({ sim: hooks[at - firstOwn] as ModuleSim }) })),
  );
  const names = [...new Set(declaredOf(loaded).map(({ state }) => state.api.name))];
  if (moduleName !== undefined && !names.includes(moduleName)) {
    throw new CommandFailure("usage", `--module takes one of ${names.join(", ")}, not "${moduleName}"${meantHint(moduleName, names)}`);
  }
  const chosen = moduleName === undefined ? [] : [moduleName];
  return {
    modules: loaded,
    chosen: [
      ...chosen,
      ...all
        .slice(firstOwn)
        .slice(-1)
        .map(({ api }) => api.name),
    ],
  };
}

/** By version, oldest first. */
async function loadApplicationHooks(file: string): Promise<readonly ModuleSim[]> {
  const observe = WATCHDOG.observer();
  const [original, copy] = [await loadApplication(file, { observe }), await loadApplication(file, { observe, copy: ++copies })];
  const monitored = await loadMonitored(original);
  const traced = await (await import("./application/traced_file.ts")).loadTraced(original.file, ++copies);
  return original.versions.map((_, at) => {
    const [first, second] = [original, copy].map(({ versions }) => versions[at]?.application?.handlers);
    return {
      file: original.file,
      handlers: first && second && { original: first, copy: second },
      traced: traced[at],
      chaos: monitored[at]?.chaos,
    };
  });
}

/** `withChosen` for the scenario of a seed, which a chosen module may give further clusters. */
export function seedWithChosen(scenario: Scenario, choice: LoadedChoice): Scenario {
  const withModules = (each: Scenario): Scenario => withChosen(each, choice);
  const extending = choice.modules.findLast(({ name, extendSeed }) => extendSeed !== undefined && choice.chosen.includes(name));
  return extending?.extendSeed?.(withModules(scenario), withModules) ?? withModules(scenario);
}

/** The scenario with the chosen modules, and those that they need, active from genesis. An application with `previous` begins at
 *  that version (DM14). A module that the scenario names stays as it has it. */
export function withChosen(given: Scenario, { modules, chosen, builderFile }: LoadedChoice): Scenario {
  const built = withBuilderFile(given, builderFile && resolve(builderFile));
  const scenario = chosen.includes(consortium.name) || isConsortiumRun(built) ? withMembers(built) : built;
  const withNeeds = (name: string): readonly string[] => {
    const needs = declaredOf(modules).findLast(({ state }) => state.api.name === name)?.state.api.needs ?? [];
    return [...needs.flatMap((api) => (api.legacy === undefined ? withNeeds(api.name) : [])), name];
  };
  const named = choicesOf(scenario.modules).map(({ name }) => name);
  const added = [...new Set(chosen.flatMap(withNeeds))].filter((name) => !named.includes(name)).map((name) => ({ name }));
  if (added.length === 0) return scenario;
  const { protocol, phases, workload } = scenario;
  const fitting = Math.floor((BLOCKS_OF_LOAD_MAX * protocol.blockTransactionsMax * 1_000) / Math.max(1, phases.faultsMs));
  const plan = scenario.modules ?? { perSecond: Math.max(1, Math.min(PER_SECOND_MAX, fitting)), genesis: [], upgrades: [], lacking: [] };
  const extended = {
    ...scenario,
    application: "ledger" as const,
    // Nobody seals where there are no clients.
    workload: workload.clients === 0 ? { ...workload, clients: 1, perSecond: 0 } : workload,
    modules: { ...plan, genesis: [...plan.genesis, ...added] },
  };
  // They need the newest markets from genesis on.
  const { version: _, upgradeAtMs: __, ...markets } = scenario.markets ?? { perSecond: 0 };
  const whole = needsLegacy(extended, modules) ? { ...extended, markets } : extended;
  return { ...whole, modules: withUpgrades(whole, modules, added) };
}
