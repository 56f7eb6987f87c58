/** UP6, UP9, UP11: applies a plan whole or not at all, and builds the handlers of the active modules. */

import { isFastFinality } from "../../crypto/planned_finality.ts";
import { revisionOfEntry } from "../../crypto/planned_revision.ts";
import { assert } from "../../types/assert.ts";
import { findReplacementError } from "../../types/modules/replacement.ts";
import { revision } from "../../types/modules/revision.ts";
import type { PlannedModule, UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { isLaterVersion } from "../../types/modules/version_numbers.ts";
import { changesOf, isRevised } from "../../types/revisions.ts";
import { findGenesisError, genesisHintOf, openFeeAssetAccounts } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import { senderAccessOf } from "../modules/account_keys.ts";
import type { Dispatch } from "../modules/dispatch.ts";
import { hostingAccessOf } from "../modules/hosting_access.ts";
import type { Migration, ModuleState } from "../modules/interface.ts";
import { issuerAccessOf } from "../modules/issuer_access.ts";
import { issuingAccessOf } from "../modules/issuing_access.ts";
import { kernelAccessOf } from "../modules/kernel_access.ts";
import { accountAccessOf } from "../modules/membership.ts";
import { instantiate, type ModuleInstance } from "../modules/module_instance.ts";
import { tableReaderOf } from "../modules/module_table.ts";
import type { ModuleTree, StoredModule } from "../modules/module_tree.ts";
import { remoteAccessOf } from "../modules/remote_access.ts";
import type { ModuleRuntime } from "../modules/runtime.ts";
import { releaseReplaced } from "../modules/table_deposits.ts";
import { watchAccessOf } from "../modules/watch_access.ts";
import { DROP_REPORTER, dropMessageOf, MODULE_FAILED } from "./drop_reason.ts";
import { findKnown } from "./known_modules.ts";
import { canFollow } from "./plan_acceptance.ts";
import { findStepError } from "./revision_step.ts";

export interface ActivationParts {
  readonly state: LedgerState;
  readonly runtime: ModuleRuntime;
  readonly dispatch: Dispatch;
}

/** For a state that was restored or inherited. These modules have run on it before, so a failure here is a bug of theirs, and halts. */
export function startModules(parts: ActivationParts): void {
  const instances = instancesOf(parts.state.tree.modules, parts);
  const failures = parts.runtime.frame.takeFailures().map(({ module, handler, message }) => `${module}, ${handler}: ${message}`);
  assert(instances !== undefined, `the modules of a state start on it: ${failures.join("; ")}`);
  parts.runtime.install(instances);
}

/** Returns false if the plan is dropped. The reason is then among the failures of the block. The node has all of the plan's modules. */
export function applyPlan(plan: UpgradePlan, parts: ActivationParts): boolean {
  const { state, runtime, dispatch } = parts;
  const { tree, undo } = state;
  const error =
    plan.modules.map((planned) => findPlacementError(planned, plan.height, state)).find((each) => each !== undefined) ??
    findLossError(plan, state);
  const heightOf = (planned: PlannedModule): number => keptHeightOf(planned, tree) ?? plan.height;
  const created = plan.modules.map((planned) => tree.create(knownOf(planned, state).api, { planned, fromHeight: heightOf(planned) }));
  const modules = replaced(tree.modules, created);
  // UP11: declared modules of the same plan may need the service of a later version, so that starts first.
  const early = error === undefined ? created.filter(({ api }) => api.legacy !== undefined && isLaterVersion(api.version)) : [];
  const forgetEarly = state.markModules();
  undo.open();
  tree.modules = replaced(tree.modules, early);
  // RV2: `forgetEarly` takes it back.
  tree.takeRevisionOf(modules);
  if (early.length > 0) startLegacy(early, plan.height, parts);
  const instances = error === undefined ? instancesOf(modules, parts, { isPlan: true }) : undefined;
  if (instances === undefined) {
    undo.rollBack();
    forgetEarly();
    dispatch.start(state.modules, namesOf(early));
    runtime.frame.report(DROP_REPORTER, dropMessageOf(plan.name, error ?? MODULE_FAILED), {
      droppedPlan: error === undefined ? {} : { error },
    });
    return false;
  }
  undo.close();
  tree.modules = modules;
  runtime.install(instances);
  if (modules.length > 0) state.startHistory();
  startLegacy(created, plan.height, parts);
  return true;
}

/** UP18, at the revision that the plan would give the chain. */
function findLossError({ modules }: UpgradePlan, state: LedgerState): string | undefined {
  const { tree } = state;
  if (!changesOf(Math.max(tree.step.revision, ...modules.map(revisionOfEntry))).namedReplacements) return undefined;
  const errors = modules.map((planned) => {
    const previous = tree.moduleOf(planned.id)?.api;
    return previous && findReplacementError({ previous, next: knownOf(planned, state).api });
  });
  return errors.find((each) => each !== undefined);
}

/** FF15, RV4: a repeated entry of these two modules keeps its height, since voters ask for it. */
function keptHeightOf(planned: PlannedModule, { fastFromHeight, step }: ModuleTree): number | undefined {
  if (isFastFinality(planned)) return fastFromHeight;
  return isRevised(step.revision) && revisionOfEntry(planned) === step.revision ? step.fromHeight : undefined;
}

const namesOf = (modules: readonly StoredModule[]): readonly string[] => modules.map(({ api }) => api.name);

/** The modules with `created` in place of their previous versions, ascending by id. */
function replaced(modules: readonly StoredModule[], created: readonly StoredModule[]): readonly StoredModule[] {
  const kept = modules.filter(({ api }) => !created.some((each) => each.api.id === api.id));
  return [...kept, ...created].sort((left, right) => left.api.id - right.api.id);
}

/** Opens the legacy modules that the tree now names, and starts again those among `created`. */
function startLegacy(created: readonly StoredModule[], height: number, { state, dispatch }: ActivationParts): void {
  for (const { store } of state.openModules(height)) store.activate?.();
  const named = created.map(({ planned }) => knownOf(planned, state));
  openFeeAssetAccounts(state, state.upgradedGenesis, named);
  dispatch.start(state.modules, namesOf(created));
}

function knownOf(planned: PlannedModule, state: LedgerState): ModuleState {
  const known = findKnown(state.options.modules, planned);
  assert(known !== undefined, "UP7: a node stops before it needs a module that it lacks");
  return known;
}

/** Why the module cannot take its place in the state at this height, whatever its handlers do. */
export function findPlacementError(planned: PlannedModule, height: number, state: LedgerState): string | undefined {
  const stepError =
    planned.id === revision.id && findStepError(state.tree.step, { revision: revisionOfEntry(planned), fromHeight: height });
  if (typeof stepError === "string") return stepError;
  const { api, legacy } = knownOf(planned, state);
  const { genesis: first, modules } = state.options;
  const active = state.tree.moduleOf(api.id)?.planned;
  if (legacy === undefined)
    return canFollow(active, planned, state.tree.changes)
      ? undefined
      : `${api.name} cannot go from its active version to version ${api.version}`;
  const store = state.modules.find((open) => open.api.id === api.id)?.store;
  const isUpgrade = store !== undefined && api.version === (active?.version ?? 1) + 1;
  const isRepeated = active !== undefined || (store !== undefined && store.findPlanError === undefined);
  if (isRepeated && !isUpgrade) return `${api.name} is active already`;
  const genesis = legacy.withPlanned(first, planned.parameters);
  if (genesis === undefined) return `the parameters of ${api.name} are refused (malformed)`;
  const error = findGenesisError(genesis, modules);
  if (error !== undefined) return `the parameters of ${api.name} are refused (${error}): ${genesisHintOf(error, modules)}`;
  return isUpgrade ? store.findUpgradeError?.(genesis) : store?.findPlanError?.(genesis);
}

/** Starts the declared ones among `modules` in list order, and activates those that are not in the tree yet. Undefined: one has failed. */
function instancesOf(modules: readonly StoredModule[], parts: ActivationParts, { isPlan = false } = {}): ModuleInstance[] | undefined {
  const { state, runtime } = parts;
  const { frame } = runtime;
  const listed = state.options.modules;
  const positionOf = ({ api }: StoredModule): number => listed.findIndex((each) => each.api.id === api.id);
  const instances: ModuleInstance[] = [];
  for (const stored of modules.toSorted((left, right) => positionOf(left) - positionOf(right))) {
    const known = knownOf(stored.planned, state);
    if (known.legacy !== undefined) continue;
    const runningService = (): unknown =>
      isPlan ? runtime.instances.find((each) => each.stored.api.id === stored.api.id)?.service : undefined;
    const run = (): ModuleInstance =>
      instantiate(known, stored, runtime.environment, {
        ...servicesOf(stored, instances, parts),
        ...remoteOf(known, parts),
        runningService,
      });
    const instance = frame.call({ module: stored.api.name, name: "create", access: "read", workMax: 0, run }, undefined, undefined);
    if (frame.code !== 0 || instance === undefined) return undefined;
    const previous = state.tree.moduleOf(stored.api.id);
    if (previous !== undefined && previous !== stored) releaseReplaced(state.deposits, { previous, next: stored });
    if (previous !== stored && !runtime.runHook(instance.activate, migrationFrom(previous, stored.planned, parts))) return undefined;
    if (!runtime.runHook(instance.rebuild, undefined)) return undefined;
    instances.push(instance);
  }
  return instances;
}

function servicesOf(
  { api, archive, planned }: StoredModule,
  earlier: readonly ModuleInstance[],
  parts: ActivationParts,
): Record<string, unknown> {
  const { state, dispatch } = parts;
  const entries = api.needs.map(({ id, name, legacy }) => {
    const instance = earlier.find(({ stored }) => stored.api.id === id);
    const service = legacy === undefined ? instance?.service : dispatch.serviceFor(name, api.id);
    if (instance === undefined && service === undefined) throw new TypeError(`${api.name} needs ${name}, which is not active before it`);
    if ((state.tree.moduleOf(id)?.api.version ?? 1) < (legacy?.serviceVersion ?? 1))
      throw new TypeError(`${api.name} needs version ${legacy?.serviceVersion} of ${name}`);
    return [name, service];
  });
  if (archive !== undefined) entries.push(["kernel", kernelAccessOf(archive, parts)]);
  if (knownOf(planned, state).recordsMovements === true) entries.push(["watching", watchAccessOf(state)]);
  if (knownOf(planned, state).hostsPrograms === true) entries.push(["hosting", hostingAccessOf(api, parts)]);
  if (knownOf(planned, state).issuesAsset === true) entries.push(["issuing", issuingAccessOf(api.id, parts)]);
  if (knownOf(planned, state).changesKeys === true) entries.push(["senders", senderAccessOf(parts)]);
  if (knownOf(planned, state).opensAccounts === true) entries.push(["accounts", accountAccessOf(state, parts.runtime.frame)]);
  if (knownOf(planned, state).changesIssuers === true) entries.push(["issuers", issuerAccessOf(state, parts.runtime)]);
  return Object.fromEntries(entries) as Record<string, unknown>;
}

const remoteOf = ({ api, actsForPeers }: ModuleState, { state, runtime, dispatch }: ActivationParts) =>
  actsForPeers === true ? { remote: remoteAccessOf(api.id, { state, runtime, reader: dispatch.reader }) } : {};

function migrationFrom(previous: StoredModule | undefined, { parameters }: PlannedModule, { state, runtime }: ActivationParts): Migration {
  const tables = previous?.stores.map((store) => [store.api.name, tableReaderOf(store, runtime.frame, state.tree.changes)] as const) ?? [];
  const keepsParameters = previous !== undefined && parameters.every((byte, at) => byte === (previous.planned.parameters[at] ?? 0));
  return { fromVersion: previous?.api.version ?? 0, fromApi: previous?.api, keepsParameters, previous: Object.fromEntries(tables) };
}
