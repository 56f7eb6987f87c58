/** The declared modules among those of a run, and the entries that a scenario's plans have for them. */

import { plannedModuleOf } from "../../crypto/table_proof.ts";
import type { ApplicationHandlers } from "../../ledger/modules/application.ts";
import type { DefinedChaos } from "../../ledger/modules/chaos_definition.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import { declaredVersionsOf, type ModuleApi, type Values } from "../../types/modules/declaration.ts";
import { fastFinality } from "../../types/modules/fast_finality.ts";
import { REVISION_MODULES, revision } from "../../types/modules/revision.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { ModuleChoice, ModulesPlan, Scenario, UpgradeStep } from "../scenario/manifest.ts";
import { createStream } from "../trace/streams.ts";
import type { Ed25519Keys } from "../workload/genesis.ts";
import { declaredActorsOf } from "./actors.ts";
import { runParametersOf } from "./application/parameters.ts";
import type { TracedApplication } from "./application/traced_file.ts";
import { findConsortiumError } from "./consortium_run.ts";
import { findCounterexampleError } from "./counterexample.ts";
import { createValueSampler } from "./random_values.ts";

/** The part of a loaded module that the kernel's model and workload use. */
export interface DeclaredHooks {
  readonly state?: ModuleState | undefined;
  /** An independent implementation, which the auditor runs on the kernel's model. Left out: the auditor runs `state` there. */
  readonly model?: ModuleState | undefined;
  /** For a plan that gives none. Left out: they are drawn from their field types. */
  readonly parameters?: Values | undefined;
  /** The module replaces the fixed fees, which the ledger model knows alone. */
  readonly movesPrices?: boolean | undefined;
  /** DM8: its handlers read the validator set, which the kernel's model does not offer. */
  readonly readsValidators?: boolean | undefined;
  /** In place of `parameters`, where they name accounts of the workload. */
  parametersOf?(keys: WorkloadKeys): Values | undefined;
  /** UP11, of a legacy module: the entry of its newest version, if the scenario begins with an older one. */
  upgradeOf?(keys: WorkloadKeys): PlannedModule | undefined;
  readonly legacyOperations?: LegacyOperations | undefined;
  /** Of an application: its handlers, and the same from a second evaluation of its file. */
  readonly handlers?: { readonly original: ApplicationHandlers; readonly copy: ApplicationHandlers } | undefined;
  /** DM15, of an application: a third evaluation, which tells the search about its branches and comparisons. */
  readonly traced?: TracedApplication | undefined;
  /** Of an application: its workload, `sometimes` and properties. */
  readonly chaos?: DefinedChaos | undefined;
  /** DM14, of a version of an application: the run upgrades from it, so its own mistakes are not reported. */
  readonly isReplaced?: boolean | undefined;
  /** Of a module outside the list: the file from which real validators load it. */
  readonly file?: string | undefined;
}

/** The operations of a module with a legacy placement, whose declaration lists none. */
export interface LegacyOperations {
  readonly names: readonly string[];
  nameOfSlot?(slot: Operation): string | undefined;
  /** For a transaction in the module's own encoding, which is one operation. */
  nameOfTransaction?(bytes: Uint8Array): string | undefined;
}

export interface WorkloadKeys {
  readonly scenario: Scenario;
  readonly ed25519: Ed25519Keys;
}

/** One version of one module. */
export type DeclaredModule = DeclaredHooks & { readonly state: ModuleState };

export function declaredOf(modules: readonly DeclaredHooks[]): readonly DeclaredModule[] {
  return modules.filter((each): each is DeclaredModule => each.state?.create !== undefined && each.state.api.legacy === undefined);
}

/** MK70: the declared modules, with an entry for each earlier version that the same handlers and model run. */
export function versionsOf(modules: readonly DeclaredHooks[]): readonly DeclaredModule[] {
  return declaredOf(modules).flatMap((module) => {
    const { state, model } = module;
    const earlier = (state.api.earlier ?? []).map((api) => ({ ...module, state: { ...state, api }, model: model && { ...model, api } }));
    return [...earlier, module];
  });
}

/** Every module that the scenario names, in genesis or in a plan. */
export const choicesOf = (plan: ModulesPlan | undefined): readonly ModuleChoice[] =>
  plan === undefined ? [] : [...plan.genesis, ...plan.upgrades.flatMap(({ modules }) => modules)];

/** MK51, DM12: whether it is an application with something to check after each block. */
export const declaresChecks = ({
  handlers,
  chaos,
}: Pick<DeclaredHooks, "chaos"> & { readonly handlers?: { readonly original: ApplicationHandlers } | undefined }): boolean =>
  handlers?.original.liabilities !== undefined || Object.keys({ ...handlers?.original.invariants, ...chaos?.properties }).length > 0;

/** The versions of applications among the modules. */
export const applicationsAmong = (
  modules: readonly DeclaredHooks[],
): readonly (Pick<ModuleState, "api"> & Required<Pick<DeclaredHooks, "chaos" | "isReplaced">>)[] =>
  declaredOf(modules).flatMap(({ state: { api }, handlers, chaos, isReplaced }) =>
    handlers === undefined ? [] : [{ api, chaos, isReplaced }],
  );

export const isCombined = ({ modules }: Scenario): boolean => modules?.isCombined === true;

/** Without a version, a choice means the newest one. */
export function findChosen(modules: readonly DeclaredHooks[], { name, version }: ModuleChoice): DeclaredModule | undefined {
  return versionsOf(modules).findLast(({ state: { api } }) => api.name === name && api.version === (version ?? api.version));
}

/** DM8: whether the scenario names a module that needs one with a legacy placement, such as the markets. */
export function needsLegacy({ modules: plan }: Scenario, modules: readonly DeclaredHooks[]): boolean {
  return choicesOf(plan).some((choice) => findChosen(modules, choice)?.state.api.needs.some(({ legacy }) => legacy !== undefined));
}

/** Whether the scenario names a module under which an offer can be too low at one height and enough at another. */
export function hasMovingPrices({ modules: plan }: Scenario, modules: readonly DeclaredHooks[]): boolean {
  return choicesOf(plan).some((choice) => findChosen(modules, choice)?.movesPrices === true);
}

export function readsValidators({ modules: plan }: Scenario, modules: readonly DeclaredHooks[]): boolean {
  return choicesOf(plan).some((choice) => findChosen(modules, choice)?.readsValidators === true);
}

/** MK42: whether the scenario names a module that computes with the sealing key, which must then be a real one. */
export function usesSealingKey({ modules: plan }: Scenario, modules: readonly DeclaredHooks[]): boolean {
  return choicesOf(plan).some((choice) => findChosen(modules, choice)?.state.usesSealingKey === true);
}

/** MK25, MK27, MK38, MK63: whether the scenario names a module that changes the kernel's own accounts, which the kernel's model does not offer. */
export function hasPrivileged({ modules: plan }: Scenario, modules: readonly DeclaredHooks[]): boolean {
  const states = choicesOf(plan).map((choice) => findChosen(modules, choice)?.state);
  return states.some(
    (state) => state?.isPrivileged || state?.recordsMovements || state?.hostsPrograms || state?.issuesAsset || state?.changesKeys,
  );
}

/** What keeps the scenario from running with these modules; undefined if nothing does. */
export function findChoiceError(scenario: Scenario, modules: readonly DeclaredHooks[]): string | undefined {
  for (const choice of choicesOf(scenario.modules)) {
    const api = findChosen(modules, choice)?.state.api;
    const what = `"${choice.name}"${choice.version === undefined ? "" : ` in version ${choice.version}`}`;
    if (api === undefined) return `modules: there is no declared module ${what}; name the file of your own with --application`;
    const error = choice.parameters && api.parameters.schema.explain(choice.parameters);
    if (error !== undefined) return `modules: the parameters of ${what}: ${error}`;
  }
  const counterexample = scenario.modules?.counterexample;
  if (counterexample === undefined) return findConsortiumError(scenario);
  const application = findChosen(modules, counterexample);
  if (application?.handlers === undefined)
    return `modules.counterexample: there is no such version of an application "${counterexample.name}"; name its file with --application`;
  const error = findCounterexampleError(counterexample, application.state.api);
  return error === undefined ? findConsortiumError(scenario) : `modules.${error}`;
}

/** The entries of a step's plan. The first step with a module that needs a legacy one also upgrades that, if it is old. */
export function plannedStepOf(step: UpgradeStep, keys: WorkloadKeys, modules: readonly DeclaredHooks[]): PlannedModule[] {
  const needs = (each: UpgradeStep, { id }: PlannedModule): boolean =>
    each.modules.some((choice) => findChosen(modules, choice)?.state.api.needs.some((api) => api.id === id));
  const upgrades = modules.flatMap((each) => each.upgradeOf?.(keys) ?? []);
  const due = upgrades.filter((planned) => keys.scenario.modules?.upgrades.find((each) => needs(each, planned)) === step);
  // RV4: without a version, a step raises the scenario's revision by one.
  const version = Math.min((keys.scenario.revision ?? revision.version) + 1, revision.version);
  const choices = step.modules.map((choice) =>
    findChosen(modules, choice)?.state.api === revision ? { ...choice, version: choice.version ?? version } : choice,
  );
  return [...due, ...plannedModulesOf(choices, keys, modules)];
}

/** The entries of a plan, ascending by id. Parameters that a choice leaves out are drawn from the seed. */
export function plannedModulesOf(
  choices: readonly ModuleChoice[],
  { scenario, ed25519 }: Pick<WorkloadKeys, "scenario"> & Partial<WorkloadKeys>,
  modules: readonly DeclaredHooks[],
): PlannedModule[] {
  const planned = choices.map((choice) => {
    const chosen = findChosen(modules, choice);
    const api = chosen?.state.api as ModuleApi;
    const source = {
      stream: createStream(scenario.seed, `parameters/${api.name}`),
      accounts: ["1".repeat(64)],
      now: () => ({ height: 0, timeMs: 0 }),
    };
    const given = choice.parameters && (api.parameters.schema.read(choice.parameters) as Values);
    const senders =
      chosen?.handlers &&
      ed25519 &&
      declaredActorsOf({ scenario, ed25519 }, modules)
        .slice(1)
        .map(({ account }) => account);
    const ofRun = given === undefined && chosen && senders ? runParametersOf(chosen, senders) : undefined;
    const own = ofRun ?? (ed25519 && chosen?.parametersOf?.({ scenario, ed25519 })) ?? chosen?.parameters;
    // The revision's parameters default to the chain's own figures.
    if (REVISION_MODULES.includes(api)) return plannedModuleOf(api, given);
    return plannedModuleOf(api, given ?? own ?? createValueSampler(source)(api.parameters));
  });
  return planned.sort((left, right) => left.id - right.id);
}

/** The states that a node's ledger gets: the built-in modules with a legacy placement, fast finality, the revisions, and those that the scenario names. */
export function statesOf(scenario: Scenario, modules: readonly DeclaredHooks[], node: number | undefined): ModuleState[] {
  const apiOf = (choice: ModuleChoice): ModuleApi | undefined => findChosen(modules, choice)?.state.api;
  const wanted = [fastFinality, ...REVISION_MODULES, ...choicesOf(scenario.modules).map(apiOf)];
  const lacking = (scenario.modules?.lacking ?? []).filter(({ validator }) => validator === node).map(apiOf);
  return modules.flatMap(({ state }) => {
    if (state === undefined || state.api.legacy !== undefined) return state ?? [];
    // A declaration brings its earlier versions with it.
    const api = declaredVersionsOf(state.api).findLast((each) => wanted.includes(each) && !lacking.includes(each));
    if (api === undefined) return [];
    return api === state.api ? state : { ...state, api };
  });
}
