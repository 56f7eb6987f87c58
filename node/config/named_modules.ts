/** The modules of a plan as people write them, by name and with parameters in JSON: in a plan file, and in a genesis template. */

import * as z from "zod";
import { declarationHashOf } from "../../crypto/table_proof.ts";
import { withAllVersions } from "../../ledger/upgrades/known_modules.ts";
import { InputError } from "../../types/assets/units.ts";
import type { ModuleApi, Values } from "../../types/modules/declaration.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { PLAN_MODULES_MAX } from "../../types/modules/limits.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import { addedParametersOf } from "../../types/modules/versions.ts";
import { meantHint } from "../../types/near.ts";
import type { PlanDefaults } from "./plan_defaults.ts";
import { NO_NAMES, type PlanNames } from "./plan_names.ts";
import { type PlanForm, type ReadingContext, readableFieldsOf } from "./plan_values.ts";
import type { MarketsKey } from "./template_symbols.ts";

/** The part of a module's commands that reading a plan needs. */
interface PlanEncoding {
  readonly planParameters?: ((json: unknown) => Uint8Array | Mistakes) | undefined;
  readonly planDefaults?: PlanDefaults | undefined;
  readonly planForm?: PlanForm | undefined;
}

export interface PlannableEntry<Commands = PlanEncoding> {
  readonly api: ModuleApi;
  readonly application?: unknown;
  readonly file?: string | undefined;
  /** Only the markets have a key of their own in a genesis template. */
  readonly template?: () => Promise<{ readonly marketsKey: MarketsKey }>;
  readonly commands?: () => Promise<{ readonly commands: Commands }>;
}

export type PlannableModule<Commands = PlanEncoding> = Partial<Commands> & {
  readonly api: ModuleApi;
  readonly isApplication?: boolean;
  readonly application?: unknown;
  readonly file?: string | undefined;
};

export const plannableOf = <Commands>(entries: readonly PlannableEntry<Commands>[]): Promise<readonly PlannableModule<Commands>[]> =>
  Promise.all(
    entries.map(async ({ api, commands, application, file }) => ({
      ...((await commands?.())?.commands as Partial<Commands>),
      api,
      isApplication: application !== undefined,
      application,
      file,
    })),
  );

/** The `modules` of a plan file. Their symbols stand for what `names` says. */
export function namedModulesSchemaOf(modules: readonly PlannableModule[], names: PlanNames = NO_NAMES) {
  const listError = `must be a list of at most ${PLAN_MODULES_MAX} modules, each { "name", "version", "parameters" }; [] cancels a pending plan`;
  const entry = strict({
    name: z.string({ error: "must be the name of a module" }),
    version: integer(0xffff, "the version that is to run"),
    parameters: z.unknown().optional(),
  });
  return z
    .array(entry, { error: listError })
    .max(PLAN_MODULES_MAX, { error: listError })
    .transform((entries, context) => {
      const { planned, mistakes } = encodeModules(entries, { modules, names });
      for (const { path, message } of mistakes) context.issues.push({ code: "custom", input: entries, path: [...path], message });
      return planned;
    });
}

export interface NamedModule {
  readonly name: string;
  /** The latest if left out. */
  readonly version?: number | undefined;
  readonly parameters?: unknown;
}

interface Encoding {
  readonly modules: readonly PlannableModule[];
  readonly names: PlanNames;
  /** The values of parameters that an entry leaves out. Without it, every parameter must be given. */
  readonly defaultsOf?: (api: ModuleApi) => Readonly<Record<string, unknown>> | undefined;
}

/** UP13: `planned` ascends by id. The path of a mistake begins with the index of its entry. */
export function encodeModules(entries: readonly NamedModule[], encoding: Encoding) {
  const { modules } = encoding;
  const positionOf = ({ name }: NamedModule): number => modules.findIndex(({ api }) => api.name === name);
  const planned: PlannedModule[] = [];
  const mistakes: Mistakes[number][] = [];
  let { names } = encoding;
  // In the order of activation, so that a module knows the symbols that an earlier one gives.
  for (const [index, entry] of [...entries.entries()].sort(([, left], [, right]) => positionOf(left) - positionOf(right))) {
    const result = plannedModuleFrom(entry, { ...encoding, names });
    if ("planned" in result) {
      planned.push(result.planned);
      names = result.names;
    } else mistakes.push(...result.map(({ path, message }) => ({ path: [index, ...path], message })));
  }
  if (new Set(entries.map(({ name }) => name)).size < entries.length) mistakes.push({ path: [], message: "names a module twice" });
  return { planned: planned.sort((left, right) => left.id - right.id), mistakes, names };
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

export type Mistakes = readonly { readonly path: readonly PropertyKey[]; readonly message: string }[];

function plannedModuleFrom(
  { name, version, parameters: given = {} }: NamedModule,
  { modules, names, defaultsOf }: Encoding,
): { readonly planned: PlannedModule; readonly names: PlanNames } | Mistakes {
  const named = withAllVersions(modules).filter(({ api }) => api.name === name);
  if (named.length === 0) {
    const all = [...new Set(modules.map(({ api }) => api.name))];
    const known = `this release has ${all.join(", ") || "none"}, and --application FILE adds your own`;
    return [{ path: ["name"], message: `there is no module ${JSON.stringify(name)}${meantHint(name, all)}; ${known}` }];
  }
  const module = named.findLast(({ api }) => api.version === (version ?? api.version));
  if (module === undefined) {
    const versions = named.map(({ api }) => api.version).sort((left, right) => left - right);
    return [{ path: ["version"], message: `this release has version ${versions.join(", ")} of "${name}"` }];
  }
  const { api, planForm } = module;
  // MK70: the module's commands are written for the last version of its declaration.
  const declared = modules.find((each) => each.api.earlier?.includes(api) === true) ?? module;
  const { planParameters = (json) => encodeParameters(declared.api, json) } = module;
  const read = readParameters(given, { module: declared, context: { names, apis: modules.map((each) => each.api) } });
  const encoded = planParameters(isRecord(read.json) ? { ...defaultsOf?.(api), ...read.json } : read.json);
  const parameters = declared !== module && encoded instanceof Uint8Array ? encoded.slice(0, api.parameters.bytes) : encoded;
  read.mistakes.push(...findLaterParameters(read.json, { api, latest: declared.api }));
  const others = parameters instanceof Uint8Array ? [] : parameters.filter(({ path }) => !read.failed.has(path[0]));
  const mistakes = [...read.mistakes, ...others.map(({ path, message }) => ({ path: path.map(read.keyOf), message }))];
  if (!(parameters instanceof Uint8Array) || mistakes.length > 0)
    return mistakes.map(({ path, message }) => ({ path: ["parameters", ...path], message }));
  const planned = { id: api.id, version: api.version, declaration: declarationHashOf(api), parameters };
  const values = api.legacy === undefined ? declared.api.parameters.decode(parameters, 0) : undefined;
  if (values === undefined) return { planned, names };
  try {
    planForm?.check?.(values, names);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return [{ path: ["parameters"], message: error.message }];
  }
  return { planned, names: planForm?.extendNames?.(values, names) ?? names };
}

/** A version must not pass over a parameter that only a later one has, unless it is zero. */
function findLaterParameters(json: unknown, { api, latest }: Readonly<Record<"api" | "latest", ModuleApi>>): Mistakes {
  const zeros = latest.parameters.schema.write(addedParametersOf(latest)) as Values;
  return Object.entries(zeros).flatMap(([name, zero]) => {
    const isSet = isRecord(json) && String(json[name] ?? zero) !== String(zero);
    const message = `version ${api.version} of ${api.name} has no such parameter; set "version" to ${latest.version}`;
    return isSet && !Object.hasOwn(api.parameters.fields, name) ? [{ path: [name], message }] : [];
  });
}

/** Replaces readable values by those of the declaration. Values in the declaration's own form stay as they are, and so do their bytes. */
function readParameters(given: unknown, { module, context }: { readonly module: PlannableModule; readonly context: ReadingContext }) {
  const mistakes: Mistakes[number][] = [];
  const failed = new Set<PropertyKey | undefined>();
  const keys = new Map<PropertyKey, string>();
  const keyOf = (name: PropertyKey): PropertyKey => keys.get(name) ?? name;
  if (!isRecord(given)) return { json: given, mistakes, failed, keyOf };
  const json = { ...given };
  for (const [name, { alias, isReadable, schemaOf }] of readableFieldsOf(module.api, module.planForm)) {
    const key = alias !== undefined && Object.hasOwn(given, alias) ? alias : name;
    if (!Object.hasOwn(given, key) || (key === name && !isReadable(given[key]))) continue;
    if (key !== name && Object.hasOwn(given, name)) mistakes.push({ path: [key], message: `give "${key}" or "${name}", not both` });
    const parsed = schemaOf(context).safeParse(given[key]);
    delete json[key];
    keys.set(name, key);
    if (parsed.success) json[name] = parsed.data;
    else failed.add(name);
    for (const { path, message } of parsed.error?.issues ?? []) mistakes.push({ path: [key, ...path], message });
  }
  return { json, mistakes, failed, keyOf };
}

/** Every parameter of the first version must be given, and none may be unknown: a mistyped name must not pass for a default. */
function encodeParameters(api: ModuleApi, json: unknown): Uint8Array | Mistakes {
  const layout = api.parameters;
  const zeros = addedParametersOf(api);
  const names = Object.keys(layout.fields);
  if (!isRecord(json)) return [{ path: [], message: `must be an object with ${names.join(", ") || "no keys"}` }];
  const unknown = Object.keys(json).filter((key) => !names.includes(key));
  const mistakes = unknown.map((key) => ({ path: [key], message: `unknown parameter${meantHint(key, names)}` }));
  const values: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(layout.fields)) {
    const given = json[name];
    // People write an amount as a number too. `readJson` keeps large ones exact.
    const isAmount = field.kind.type === "u128" && (typeof given === "bigint" || Number.isSafeInteger(given));
    values[name] = given === undefined ? zeros[name] : field.read(isAmount ? String(given) : given);
    if (values[name] === undefined) mistakes.push({ path: [name], message: `must be ${field.expected}` });
  }
  if (mistakes.length > 0) return mistakes;
  const bytes = new Uint8Array(layout.bytes);
  layout.encode(values as Values, bytes, 0);
  return bytes;
}
