/** The key `modules` of a venue file: modules without a section of their own, whose parameters are those of a plan file (UP13). */

import { encodeModules } from "../../node/config/named_modules.ts";
import { defaultParametersOf, planTermsOf } from "../../node/config/plan_defaults.ts";
import { namesOfGenesis, type PlanNames } from "../../node/config/plan_names.ts";
import { readableFieldsOf } from "../../node/config/plan_values.ts";
import { InputError } from "../../types/assets/units.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { flag } from "./fields.ts";
import type { KnownModule } from "./file_schema.ts";
import { at, refuse } from "./mistakes.ts";
import type { SectionResult, SectionScope, VenueModule } from "./venue.ts";

interface Context {
  readonly known: readonly KnownModule[];
  readonly earlier: readonly VenueModule[];
  readonly scope: SectionScope;
}

/** `details` are the parameters as a plan file has them, without those that take their default. Throws KeyError. */
export function resolveByName(module: KnownModule, given: Readonly<Record<string, unknown>>, context: Context): SectionResult {
  const { known, scope } = context;
  const parameters = jsonOf(module, given, scope);
  const defaults = defaultParametersOf(module, planTermsOf(scope));
  for (const [name, { kind }] of Object.entries(module.api.parameters.fields)) {
    if (Object.hasOwn(parameters, name) || Object.hasOwn(defaults, name)) continue;
    // A role gets an account of its own name, and a list of accounts is empty.
    if (kind.type === "account") parameters[name] = scope.account(name.toLowerCase(), { name: name.toLowerCase() });
    if (kind.type === "bytes") parameters[name] = "";
  }
  const encoding = { modules: known, names: namesOf(context), defaultsOf: () => defaults };
  const { planned, mistakes } = encodeModules([{ name: module.api.name, parameters }], encoding);
  const [{ path = [], message = "" } = {}] = mistakes;
  // The hint for a plan without a node does not apply.
  const own = message.replace(/; write its number, or pass --node$/, "");
  return { details: parameters, parameters: planned[0]?.parameters ?? refuse(path.slice(2), own) };
}

/** Turns the file's texts into the numbers, booleans and account ids of JSON. */
function jsonOf({ api, planForm }: KnownModule, given: Readonly<Record<string, unknown>>, scope: SectionScope): Record<string, unknown> {
  const readable = readableFieldsOf(api, planForm);
  function convert(key: string, value: unknown): unknown {
    const type = Object.hasOwn(api.parameters.fields, key) ? api.parameters.fields[key]?.kind.type : undefined;
    const example = `${readable.get(key)?.example}`;
    const idOf = (name: unknown) => scope.account(`${name}`, { name: key.toLowerCase() });
    if (example.startsWith("ACCOUNT")) return type === "account" ? idOf(value) : [value].flat().map(idOf);
    if (type === "bool") return flag.safeParse(value).data;
    if (!example.endsWith(" USD")) return type === "text" && typeof value === "string" ? value : withNumbers(value);
    // In a plan file a bare number counts smallest units, and everywhere else in this file whole ones.
    if (!/\s/.test(`${value}`) && value !== "0")
      throw new InputError(`must be a decimal and a symbol, such as 1.5 ${scope.feeAsset.symbol}`);
    return value === "0" ? 0 : `${value}`.replace(/(?<=\d)_(?=\d{3})/g, "");
  }
  return Object.fromEntries(Object.entries(given).map(([key, value]) => [key, at([key], () => convert(key, value))]));
}

function withNumbers(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withNumbers);
  if (isRecord(value)) return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, withNumbers(item)]));
  const number = /^\d+(_\d{3})*$/.test(`${value}`) ? Number(`${value}`.replaceAll("_", "")) : Number.NaN;
  return Number.isSafeInteger(number) ? number : value;
}

/** The assets, markets and feeds that the earlier modules give to a genesis. */
function namesOf({ known, earlier, scope }: Context): PlanNames {
  const plan = { name: "", sequence: 0, height: 0, modules: earlier.map(({ planned }) => planned) };
  const listings = earlier.find(({ genesis }) => genesis?.listings !== undefined)?.genesis?.listings;
  let names: PlanNames = { ...namesOfGenesis({ ...scope, plan, listings }), assets: [...scope.assets], feeds: [] };
  for (const { api, planned } of earlier) {
    const values = api.legacy === undefined ? api.parameters.decode(planned.parameters, 0) : undefined;
    if (values !== undefined) names = known.find((each) => each.api === api)?.planForm?.extendNames?.(values, names) ?? names;
  }
  return names;
}
