/** `testnet --module NAME`: finds a declared module in the list, so that genesis activates it and the load draws its operations.
 *  `--parameters` sets the parameters of that module, or of the user's application. */

import { CommandFailure, usageFailure } from "../../command/failure.ts";
import type { OptionValues } from "../../command/options.ts";
import { readJson } from "../../node/config/json_text.ts";
import type { AccountId } from "../../types/ids.ts";
import type { ModuleApi, Values } from "../../types/modules/declaration.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import type { UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { meantHint } from "../../types/near.ts";
import type { ModulePlan, TestnetModule } from "./module_testnet.ts";

export const MODULE_OPTION = {
  module: { type: "string", value: "NAME", about: "activate this declared module in genesis; the load is then its operations" },
  parameters: {
    type: "string",
    value: "JSON",
    about: `the parameters of the module that --application or else --module names, such as '{"size":7}'`,
  },
} as const;

const NOBODY = "1".repeat(64) as AccountId;

/** By name, as the user wrote them. */
export type GivenParameters = Readonly<Record<string, string>>;

/** Reads `--parameters`. Their names and values are checked when the declaration is loaded. Throws CommandFailure "usage". */
export function givenParametersOf(
  { module, parameters }: OptionValues<typeof MODULE_OPTION>,
  { applicationFile }: { readonly applicationFile?: string | undefined },
): GivenParameters | undefined {
  if (parameters === undefined) return undefined;
  if (module === undefined && applicationFile === undefined) throw usageFailure("--parameters needs --application FILE or --module NAME");
  const json = readJson(parameters);
  const entries = json.ok && isRecord(json.value) ? Object.entries(json.value) : undefined;
  // A larger number has been rounded by now.
  const isExact = (value: unknown): boolean => Number.isSafeInteger(value) || typeof value === "string" || typeof value === "boolean";
  if (entries?.every(([, value]) => isExact(value)) === true) return Object.fromEntries(entries.map(([name, value]) => [name, `${value}`]));
  throw usageFailure(`--parameters must be a JSON object such as '{"size":7,"owner":"ab12…"}'; write large numbers as strings`);
}

/** The named module, preceded by the declared modules that it needs. Empty without a name. Throws CommandFailure "usage". */
export function activatedOf(
  modules: readonly TestnetModule[],
  { moduleName, application }: { readonly moduleName?: string | undefined; readonly application: "ledger" | "null" },
): readonly TestnetModule[] {
  if (moduleName === undefined) return [];
  if (application === "null") throw new CommandFailure("usage", "--module needs --application ledger: the null application has no modules");
  const declared = modules.filter(({ api }) => api.legacy === undefined);
  const withNeeds = (wanted: string): readonly TestnetModule[] => {
    const module = declared.findLast(({ name }) => name === wanted);
    return module === undefined ? [] : [...module.api.needs.flatMap(({ name }) => withNeeds(name)), module];
  };
  const activated = [...new Set(withNeeds(moduleName))];
  if (activated.length > 0) return activated;
  const names = [...new Set(declared.map(({ name }) => name))];
  const advice =
    names.length === 0
      ? "this release has none; --application FILE runs your own"
      : `choose one of ${names.join(", ")}${meantHint(moduleName, names)}`;
  throw new CommandFailure("usage", `--module ${JSON.stringify(moduleName)} is not a module that a plan activates: ${advice}`);
}

/** Adds the modules whose workload needs them in genesis. The module that `--module` names stays last, since `--parameters` are its. */
export function withPlannedWorkload(
  named: readonly TestnetModule[],
  { modules, modulePlans }: { readonly modules: readonly TestnetModule[]; readonly modulePlans: readonly ModulePlan[] },
): readonly TestnetModule[] {
  const needed = modulePlans.flatMap(({ name, activates, alsoActivates = [] }) =>
    [...alsoActivates, ...(activates ? [name] : [])].flatMap((moduleName) => activatedOf(modules, { moduleName, application: "ledger" })),
  );
  return [...new Set(needed.filter((each) => !named.includes(each))), ...named].map((module) => {
    const own = modulePlans.find(({ name }) => name === module.name)?.parameters;
    if (own === undefined) return module;
    const { parameters, parametersOf } = module;
    const named: Pick<TestnetModule, "parametersOf"> = parametersOf
      ? { parametersOf: (network) => ({ ...parametersOf(network), ...own }) }
      : {};
    return { ...module, parameters: { ...parameters, ...own }, ...named };
  });
}

/** The genesis plan that activates these modules, or undefined if there are none. Loads its code late, to keep the start fast. */
export async function activationPlanOf(
  activated: readonly TestnetModule[],
  given: GivenParameters = {},
  operator = NOBODY,
): Promise<UpgradePlan | undefined> {
  const name = activated.at(-1)?.name;
  if (name === undefined) return undefined;
  const [{ plannedModuleOf }, { createValueSampler }, { createStream }] = await Promise.all([
    import("../../crypto/table_proof.ts"),
    import("../../chaos/modules/random_values.ts"),
    import("../../chaos/trace/streams.ts"),
  ]);
  const draw = createValueSampler({
    stream: createStream(0, "parameters"),
    accounts: [NOBODY],
    now: () => ({ height: 0, timeMs: 0 }),
  });
  const modules = activated.map(({ api, parameters, parametersOf }) =>
    plannedModuleOf(api, valuesOf(api, api.name === name ? given : {}, parametersOf?.({ operator }) ?? parameters ?? draw(api.parameters))),
  );
  return { name, sequence: 0, height: 0, modules: modules.sort((left, right) => left.id - right.id) };
}

/** Adds a user's application to a genesis plan. Throws CommandFailure "usage" unless `given` has each of its parameters. */
export async function withPlanned(plan: UpgradePlan | undefined, api: ModuleApi, given: GivenParameters): Promise<UpgradePlan> {
  const { plannedModuleOf } = await import("../../crypto/table_proof.ts");
  const modules = [...(plan?.modules ?? []).filter(({ id }) => id !== api.id), plannedModuleOf(api, valuesOf(api, given, {}))];
  return { name: plan?.name ?? api.name, sequence: 0, height: 0, modules: modules.sort((left, right) => left.id - right.id) };
}

function valuesOf({ name: owner, parameters: { fields } }: ModuleApi, given: GivenParameters, defaults: Values): Values {
  const names = Object.keys(fields);
  const unknown = Object.keys(given).find((name) => !names.includes(name));
  if (unknown !== undefined) {
    const known = `it has ${names.join(", ") || "none"}`;
    throw usageFailure(`--parameters: "${owner}" has no parameter ${JSON.stringify(unknown)}${meantHint(unknown, names)}; ${known}`);
  }
  const values = Object.entries(fields).map(([name, { parse, expected }]) => {
    const value = Object.hasOwn(given, name) ? parse(given[name] ?? "") : defaults[name];
    if (value === undefined) throw usageFailure(`--parameters: "${owner}" needs "${name}", which must be ${expected}`);
    return [name, value] as const;
  });
  return Object.fromEntries(values);
}
