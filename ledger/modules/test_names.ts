/** The accounts of a test chain by the names that its test gives them, also among an application's parameters. */

import { plannedModuleOf } from "../../crypto/table_proof.ts";
import type { AccountId } from "../../types/ids.ts";
import type { ModuleApi, Values } from "../../types/modules/declaration.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import { ACCOUNTS_MAX, accountAt } from "./test_run.ts";

type AccountOf = (name: string) => AccountId;

export function createNames(): AccountOf {
  const accounts = new Map<string, AccountId>();
  return (name) => {
    if (/^[0-9a-f]{64}$/.test(name)) return name as AccountId;
    if (/^(0x)?[0-9a-f]{64}$/i.test(name)) throw new TypeError(`an account's id has 64 lower-case hex digits and no 0x, unlike ${name}`);
    if (!accounts.has(name) && accounts.size === ACCOUNTS_MAX) throw new RangeError(`a test chain has at most ${ACCOUNTS_MAX} accounts`);
    if (!accounts.has(name)) accounts.set(name, accountAt(accounts.size));
    return accounts.get(name) as AccountId;
  };
}

/** Throws a TypeError unless `given` has each parameter. */
export function plannedWith(api: ModuleApi, given: Values | undefined, accountOf: AccountOf): PlannedModule {
  const isName = (field: string, value: unknown): value is string =>
    api.parameters.fields[field]?.kind.type === "account" && typeof value === "string";
  const entries = Object.entries(given ?? {}).map(([field, value]) => [field, isName(field, value) ? accountOf(value) : value]);
  const values = Object.fromEntries(entries) as Values;
  const error = api.parameters.check(values);
  if (error !== undefined) throw new TypeError(`the parameters of ${api.name}: ${error}`);
  return plannedModuleOf(api, values);
}

export const keptParametersOf = ({ parameters }: { readonly parameters: Values }, next: ModuleApi): Values =>
  Object.fromEntries(Object.entries(parameters).filter(([field]) => Object.hasOwn(next.parameters.fields, field)));
