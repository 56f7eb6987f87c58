/** `sealstone upgrade plan`: drafts the plan that activates modules or changes their parameters, from what a node says about its chain. */

import { usageFailure } from "../command/failure.ts";
import { integerOf } from "../command/options.ts";
import type { ModuleCommands } from "../command/sdk/commands.ts";
import { answered, type NodeChoice, rpcOf } from "../command/sdk/node_option.ts";
import type { PlannableModule } from "../node/config/named_modules.ts";
import { defaultParametersOf, type PlanTerms, planTermsOf } from "../node/config/plan_defaults.ts";
import { readableFieldsOf } from "../node/config/plan_values.ts";
import { withNewDefaults } from "../node/config/template_modules.ts";
import { baseVersionOf } from "../types/modules/base_version.ts";
import { declaredVersionsOf, type ModuleApi, type Values } from "../types/modules/declaration.ts";
import { REVISION_MODULES, revision } from "../types/modules/revision.ts";
import { PLAN_NAME_LENGTH_MAX } from "../types/modules/upgrade_plan.ts";
import { meantHint } from "../types/near.ts";
import { hasEarlierDefaults } from "../types/revisions.ts";
import type { ModulesResponse } from "../types/rpc/module_routes.ts";
import type { FieldKind } from "../types/schema/fields.ts";
import { runsConsortium, withCode } from "./upgrade_code.ts";

export interface DraftRequest {
  readonly names: readonly string[];
  readonly height: number;
  readonly modules: readonly PlannableModule<ModuleCommands>[];
  readonly list: ModulesResponse;
  readonly choice: NodeChoice;
}

/** The JSON of a plan file. It also has the modules that the named ones need. A parameter that only the operators know is null. Throws
 *  CommandFailure. */
export async function draftPlan({ names, height, modules, list, choice }: DraftRequest) {
  const running = [...list.modules, ...list.configured];
  const versionOf = (name: string): number => running.find((each) => each.name === name)?.version ?? 0;
  const chosen = new Map<string, PlannableModule<ModuleCommands>>();
  function choose(name: string): void {
    const module = findModule(name, modules);
    const { needs } = module.api.earlier?.find(({ version }) => version === versionOf(name)) ?? module.api;
    for (const needed of needs) if (versionOf(needed.name) < (needed.legacy?.serviceVersion ?? 1)) choose(needed.name);
    chosen.set(name, module);
  }
  for (const name of names) choose(name);
  let terms: PlanTerms | undefined;
  const entries = [];
  for (const { api, isApplication, planDraft, planPresent, planDefaults } of chosen.values()) {
    const [active, latest] = [versionOf(api.name), (declaredVersionsOf(api).at(-1) as ModuleApi).version];
    const isRevision = REVISION_MODULES.includes(api);
    if (isRevision && active === latest) throw usageFailure(`the chain has revision ${latest} already, the latest of this release`);
    if (api.legacy?.versionLatest !== undefined && active === latest)
      throw usageFailure(`the chain runs version ${latest} of ${api.name} already`);
    // Naming the revision or the markets can only mean their next version.
    const next = active === 0 && !isRevision ? latest : Math.min(active + 1, latest);
    const skipping = modules.findLast((each) => active > 0 && each.api.name === api.name && each.api.follows === active)?.api;
    const version = isRevision || api.legacy !== undefined ? next : (skipping?.version ?? plannedVersionOf(api, active));
    const present = active === version && api.legacy === undefined ? list.modules.find(({ name }) => name === api.name) : undefined;
    // MK91: the next version of an application keeps the values of the parameters that it still has.
    const earlier = Object(isApplication === true && list.modules.find(({ name }) => name === api.name)?.parameters) as Values;
    const empty = Object.fromEntries(
      Object.keys(api.parameters.fields).map((field) => [field, Object.hasOwn(earlier, field) ? earlier[field] : null]),
    );
    const kept = present && (planPresent?.(present.parameters as Readonly<Record<string, unknown>>) ?? present.parameters);
    const draft = (await planDraft?.(choice)) ?? kept ?? (isRevision ? revisionParametersOf(list) : empty);
    const hasGaps = planDefaults !== undefined && Object.values(draft as object).includes(null);
    if (hasGaps) terms ??= planTermsOf(answered(await rpcOf(choice).genesis(), choice).genesis);
    const filled = hasGaps && terms !== undefined ? withDefaults(draft as object, defaultParametersOf({ planDefaults }, terms)) : draft;
    const entry = { name: api.name, version, parameters: parametersAt(api, version, filled as object) };
    entries.push(active === 0 && !hasEarlierDefaults(versionOf("revision")) ? withNewDefaults(entry, modules) : entry);
  }
  const name = names.join(", ").slice(0, PLAN_NAME_LENGTH_MAX);
  return {
    chainId: list.chainId,
    name,
    sequence: list.nextSequence,
    height,
    modules: runsConsortium(list) ? withCode(entries, modules) : entries,
  };
}

/** UP17: the version that a plan for other purposes names. `active` is 0 for a module that the plan activates. */
export function plannedVersionOf(api: ModuleApi, active: number): number {
  // RV4: a revision goes up by one, from 0 too.
  if (active === 0 && !REVISION_MODULES.includes(api)) return api.version;
  return Math.min(active < baseVersionOf(api) ? active + 1 : active, api.version);
}

/** Without the parameters that versions after this one have added. */
export function parametersAt(api: ModuleApi, version: number, parameters: object): Readonly<Record<string, unknown>> {
  const { fields } = (api.earlier?.find((each) => each.version === version) ?? api).parameters;
  return Object.fromEntries(
    Object.entries(parameters).filter(([name]) => Object.hasOwn(fields, name) || !Object.hasOwn(api.parameters.fields, name)),
  );
}

/** Its last entry in the list. Throws CommandFailure "usage". */
export function findModule(name: string, modules: DraftRequest["modules"]): PlannableModule<ModuleCommands> {
  const module = modules.findLast(({ api }) => api.name === name);
  const known = [...new Set(modules.map(({ api }) => api.name))];
  if (module === undefined)
    throw usageFailure(`there is no module ${JSON.stringify(name)}${meantHint(name, known)}; this release has ${known.join(", ")}`);
  return module;
}

/** An idle chain takes about a day for it, in which the validators can sign. */
export const HEIGHT_DEFAULT = "+100000";

/** The value of `--height`. Throws CommandFailure "usage". */
export function heightOf(text: string, list: Pick<ModulesResponse, "height">): number {
  const given = integerOf(text.replace(/^\+/, ""), { name: "--height", min: 1, max: 2 ** 52, fallback: 0 });
  const height = text.startsWith("+") ? list.height + given : given;
  if (height <= list.height) throw usageFailure(`the chain is at height ${list.height} already; choose a later --height`);
  return height;
}

export interface DraftHint {
  /** As MODULE.PARAMETER. */
  readonly toFillIn: readonly string[];
  /** For those, and for the lists that the draft leaves empty. */
  readonly examples: Readonly<Record<string, unknown>>;
  /** By module. */
  readonly notes: Readonly<Record<string, string>>;
}

export function adviceOf(
  entries: readonly { readonly name: string; readonly parameters: Readonly<Record<string, unknown>> }[],
  { modules, list }: Pick<DraftRequest, "modules" | "list">,
): DraftHint {
  const advice = { toFillIn: [] as string[], examples: {} as Record<string, unknown>, notes: {} as Record<string, string> };
  for (const { name, parameters } of entries) {
    const { api, planForm } = modules.findLast((each) => each.api.name === name) as PlannableModule<ModuleCommands>;
    const readable = readableFieldsOf(api, planForm);
    for (const [field, value] of Object.entries(parameters)) {
      const example = planForm?.examples?.[field] ?? readable.get(field)?.example;
      if (value === null) advice.toFillIn.push(`${name}.${field}`);
      if (value === null || (value === "" && example !== undefined))
        advice.examples[`${name}.${field}`] = example ?? exampleOf(api.parameters.fields[field]?.kind);
    }
    if (planForm?.note !== undefined && !list.modules.some((each) => each.name === name)) advice.notes[name] = planForm.note;
  }
  return advice;
}

function exampleOf(kind: FieldKind | undefined): unknown {
  if (kind?.type === "enum") return kind.values[0];
  const examples: Readonly<Record<string, unknown>> = { bool: false, hash: "64 HEX DIGITS", text: "TEXT", bytes: "HEX DIGITS" };
  return examples[kind?.type ?? ""] ?? 100;
}

/** Replaces the nulls for which there is a default. */
function withDefaults(draft: object, defaults: Readonly<Record<string, unknown>>): object {
  return Object.fromEntries(Object.entries(draft).map(([field, value]) => [field, value ?? defaults[field] ?? null]));
}

/** Those of the chain's revision, or else zeros, which stand for the defaults (RW3). */
function revisionParametersOf({ modules }: ModulesResponse): unknown {
  return modules.find(({ name }) => name === revision.name)?.parameters ?? { recordDeposit: "0", recordsMax: 0 };
}
