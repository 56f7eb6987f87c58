/** DM14 A run of an application with `previous` begins at that version, and upgrades. The version that is replaced only fills the tables:
 *  it is on a chain already, and its mistakes may be the reason for the upgrade. */

import { type ApplicationHandlers, applicationState } from "../../../ledger/modules/application.ts";
import { followedVersionOf } from "../../../types/modules/replacement.ts";
import type { ModuleChoice, ModulesPlan, Scenario } from "../../scenario/manifest.ts";
import { type DeclaredHooks, type DeclaredModule, declaredOf, findChosen } from "../declared.ts";

/** The share of the fault phase that the previous version gets. */
const PREVIOUS_SHARE = 0.25;
const HEIGHTS_AHEAD = 6;

/** The last version of the application with this name, and its `previous`. Undefined unless it has `previous`. */
export function lastVersionsOf(modules: readonly DeclaredHooks[], name: string) {
  const versions = declaredOf(modules).filter(({ state, handlers }) => handlers !== undefined && state.api.name === name);
  const next = versions.at(-1);
  const previous = next && versions.find(({ state }) => state.api.version === followedVersionOf(next.state.api));
  return previous && next && { previous, next };
}

/** The scenario's plan, in which the applications among `added` begin at their previous version. */
export function withUpgrades(
  scenario: Scenario & { readonly modules: ModulesPlan },
  modules: readonly DeclaredHooks[],
  added: readonly ModuleChoice[],
): ModulesPlan {
  const { modules: plan, workload, markets, expect, expectSpeed, phases } = scenario;
  const upgraded = added.flatMap(({ name }) => lastVersionsOf(modules, name) ?? []).at(-1);
  // A user's clients know only the newest version, and only one operator may submit plans. The other runs are no tests of an application.
  const isUnfit = workload.hasOutsideClients || markets?.upgradeAtMs !== undefined || expect === "break" || expectSpeed || plan.isCombined;
  if (upgraded === undefined || isUnfit) return plan;
  const { name, version } = upgraded.previous.state.api;
  const atMs = Math.floor(PREVIOUS_SHARE * phases.faultsMs);
  return {
    ...plan,
    genesis: plan.genesis.map((choice) => (choice.name === name ? { name, version } : choice)),
    upgrades: [
      ...plan.upgrades,
      { atMs, heightsAhead: HEIGHTS_AHEAD, modules: [{ name, version: upgraded.next.state.api.version }], isAwaited: true },
    ],
  };
}

/** Whether it is a version of an application, and a sound plan of the scenario has a later one. */
export function isReplacedIn({ modules: plan }: Scenario, { state, handlers }: DeclaredHooks, modules: readonly DeclaredHooks[]): boolean {
  if (handlers === undefined || state === undefined) return false;
  const planned = plan?.upgrades.flatMap((step) => (step.defect === undefined ? step.modules : [])) ?? [];
  return planned.some(
    (choice) => choice.name === state.api.name && (findChosen(modules, choice)?.state.api.version ?? 0) > state.api.version,
  );
}

/** The version without its checks. */
export function asReplaced<Module extends DeclaredModule>(module: Module): Module {
  if (module.handlers === undefined) return module;
  const unchecked = ({ liabilities: _, ...own }: ApplicationHandlers): ApplicationHandlers => ({ ...own, invariants: {} });
  const [original, copy] = [unchecked(module.handlers.original), unchecked(module.handlers.copy)];
  const traced = module.traced && { ...module.traced, handlers: unchecked(module.traced.handlers) };
  return { ...module, state: applicationState(module.state.api, original), handlers: { original, copy }, traced, isReplaced: true };
}

export const withReplaced = <Hooks extends DeclaredHooks>(scenario: Scenario, modules: readonly Hooks[]): readonly Hooks[] =>
  modules.map((each) => (isReplacedIn(scenario, each, modules) ? asReplaced(each as Hooks & DeclaredModule) : each));
