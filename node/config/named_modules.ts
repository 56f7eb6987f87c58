/** The modules of a plan as people write them, by name and with parameters in JSON: in a plan file, and in a genesis template. */

import * as z from "zod";
import { declarationHashOf } from "../../crypto/table_proof.ts";
import { withAllVersions } from "../../ledger/upgrades/known_modules.ts";
import type { Layout, ModuleApi, Values } from "../../types/modules/declaration.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { PLAN_MODULES_MAX } from "../../types/modules/limits.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import { meantHint } from "../../types/near.ts";

/** The part of a module's commands that reading a plan needs. */
interface PlanEncoding {
  readonly planParameters?: ((json: unknown) => Uint8Array | Mistakes) | undefined;
}

export interface PlannableEntry<Commands = PlanEncoding> {
  readonly api: ModuleApi;
  readonly commands?: () => Promise<{ readonly commands: Commands }>;
}

export type PlannableModule<Commands = PlanEncoding> = Partial<Commands> & { readonly api: ModuleApi };

export const plannableOf = <Commands>(entries: readonly PlannableEntry<Commands>[]): Promise<readonly PlannableModule<Commands>[]> =>
  Promise.all(entries.map(async ({ api, commands }) => ({ ...((await commands?.())?.commands as Partial<Commands>), api })));

export function namedModulesSchemaOf(modules: readonly PlannableModule[]) {
  const listError = `must be a list of at most ${PLAN_MODULES_MAX} modules, each { "name", "version", "parameters" }; [] cancels a pending plan`;
  const entry = strict({
    name: z.string({ error: "must be the name of a module" }),
    version: integer(0xffff, "the version that is to run"),
    parameters: z.unknown().optional(),
  }).transform((given, context) => {
    const planned = plannedModuleFrom(given, modules);
    if (!Array.isArray(planned)) return planned as PlannedModule;
    for (const { path, message } of planned as Mistakes) context.issues.push({ code: "custom", input: given, path: [...path], message });
    return z.NEVER;
  });
  return z
    .array(entry, { error: listError })
    .max(PLAN_MODULES_MAX, { error: listError })
    .refine((list) => new Set(list.map(({ id }) => id)).size === list.length, { error: "names a module twice" });
}

export function strict<Shape extends z.ZodRawShape>(shape: Shape) {
  const keys = Object.keys(shape);
  const unknown = (key: string): string => `unknown key ${JSON.stringify(key)}${meantHint(key, keys)}`;
  const error = (issue: z.core.$ZodRawIssue): string =>
    issue.code === "unrecognized_keys" ? issue.keys.map(unknown).join(", ") : `must be an object with ${keys.join(", ")}`;
  return z.strictObject(shape, { error });
}

export function integer(max: number, hint: string) {
  const error = `must be a whole number from 1 to ${max}, without quotes: ${hint}`;
  return z.int({ error, abort: true }).min(1, { error }).max(max, { error });
}

type Mistakes = readonly { readonly path: readonly PropertyKey[]; readonly message: string }[];

function plannedModuleFrom(
  given: { readonly name: string; readonly version: number; readonly parameters?: unknown },
  modules: readonly PlannableModule[],
): PlannedModule | Mistakes {
  const { name, version } = given;
  const named = withAllVersions(modules).filter(({ api }) => api.name === name);
  if (named.length === 0) {
    const names = [...new Set(modules.map(({ api }) => api.name))];
    const known = `this release has ${names.join(", ") || "none"}, and --application FILE adds your own`;
    return [{ path: ["name"], message: `there is no module ${JSON.stringify(name)}${meantHint(name, names)}; ${known}` }];
  }
  const module = named.find(({ api }) => api.version === version);
  if (module === undefined)
    return [{ path: ["version"], message: `this release has version ${named.map(({ api }) => api.version).join(", ")} of "${name}"` }];
  const { api, planParameters = (json) => encodeParameters(api.parameters, json) } = module;
  const parameters = planParameters(given.parameters === undefined ? {} : given.parameters);
  if (parameters instanceof Uint8Array) return { id: api.id, version, declaration: declarationHashOf(api), parameters };
  return parameters.map(({ path, message }) => ({ path: ["parameters", ...path], message }));
}

/** Every parameter must be given and none may be unknown: a mistyped name must not pass for a default. */
function encodeParameters(layout: Layout, json: unknown): Uint8Array | Mistakes {
  const names = Object.keys(layout.fields);
  if (!isRecord(json)) return [{ path: [], message: `must be an object with ${names.join(", ") || "no keys"}` }];
  const unknown = Object.keys(json).filter((key) => !names.includes(key));
  const mistakes = unknown.map((key) => ({ path: [key], message: `unknown parameter${meantHint(key, names)}` }));
  const values: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(layout.fields)) {
    const given = json[name];
    // People write an amount as a number too. `readJson` keeps large ones exact.
    const isAmount = field.kind.type === "u128" && (typeof given === "bigint" || Number.isSafeInteger(given));
    values[name] = field.read(isAmount ? String(given) : given);
    if (values[name] === undefined) mistakes.push({ path: [name], message: `must be ${field.expected}` });
  }
  if (mistakes.length > 0) return mistakes;
  const bytes = new Uint8Array(layout.bytes);
  layout.encode(values as Values, bytes, 0);
  return bytes;
}
