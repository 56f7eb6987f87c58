/** The routes of declared modules in the gateway. It passes all of them on, and verifies the table proofs of the modules that it was given. */

import "./codecs.ts";
import type { ModuleApi, TableApi, Values } from "../types/modules/declaration.ts";
import { tableRoutesOf } from "../types/rpc/module_routes.ts";
import type { JsonObject } from "./json.ts";
import type { NodeLightClient } from "./light_client.ts";
import { type ListModules, verifyEntry } from "./modules/table_proof.ts";

interface Upstream {
  readonly light: NodeLightClient;
  readonly listModules?: ListModules;
}

/** The last three are what a client needs to verify proofs itself. */
const PASSED =
  /^\/v1\/(modules(\/[A-Za-z0-9]{1,32}){0,4}|assets|fees|deposits|boundaries|(certificates|blocks)\/\d{1,15}|transactions\/[0-9a-f]{64}\/proof)$/;

/** What the markets' and perpetuals' clients read. */
const OF_MARKETS =
  /^\/v1\/(pretrade|tickers|shards|venue|(markets|margin|accounts\/[0-9a-f]{64}\/(agents?|fills|orders|trades|subaccounts))(\/\w[\w.]{0,63}){0,4})$/;

/** True for a route under `/v1/modules`, for a read of the markets, and for the own path of a query of `modules`. */
export function isModuleRead({ pathname }: URL, modules: readonly ModuleApi[]): boolean {
  const given = pathname.split("/");
  const matches = (path: string | undefined): boolean => {
    const parts = path?.split("/");
    return (
      parts?.length === given.length && parts.every((part, index) => (part.startsWith(":") ? given[index] !== "" : part === given[index]))
    );
  };
  return (
    PASSED.test(pathname) ||
    OF_MARKETS.test(pathname) ||
    modules.some(({ queries }) => Object.values(queries).some(({ path }) => matches(path)))
  );
}

/** Returns what is added as `proven`, or why the response is rejected. Empty except for a table proof of one of `modules`. */
export async function proveModuleRead(
  { url, json }: { readonly url: URL; readonly json: JsonObject },
  { modules, ...upstream }: Upstream & { readonly modules: readonly ModuleApi[] },
): Promise<JsonObject | string> {
  const [, , kind, name, section, tableName = "", action] = url.pathname.split("/");
  const isProof = kind === "modules" && section === "tables" && action === "proof";
  const versions = isProof ? modules.filter((each) => each.name === name && Object.hasOwn(each.tables, tableName)) : [];
  const reasons: string[] = [];
  // A proof covers the hash of the active declaration, so only a version that has the table as it is there verifies.
  for (const api of versions) {
    const verdict = await proveEntry({ url, json }, { api, table: api.tables[tableName] as TableApi, ...upstream });
    if (typeof verdict !== "string") return verdict;
    reasons.push(verdict);
  }
  return reasons.find((reason) => reason !== "otherDeclaration" && reason !== "malformed") ?? reasons[0] ?? {};
}

async function proveEntry(
  { url, json }: { readonly url: URL; readonly json: JsonObject },
  { api, table, light, listModules }: Upstream & { readonly api: ModuleApi; readonly table: TableApi },
): Promise<JsonObject | string> {
  const [key, shown] = [keyIn(url, table), tableRoutesOf(api, table).prove.response.read(json)];
  if (key === undefined || shown === undefined) return "malformed";
  const verdict = await verifyEntry({ api, table, key }, shown, light, listModules);
  if (!verdict.ok) return verdict.reason === "absenceUnprovable" ? {} : verdict.reason;
  const textOf = (value: Values | null | undefined): string => JSON.stringify(value ? table.value.schema.write(value) : null);
  if (textOf(verdict.value) !== textOf(shown.value) || verdict.height !== shown.height) return "otherAnswer";
  return { value: JSON.parse(textOf(verdict.value)) as unknown, height: verdict.height, timeMs: verdict.header.timeMs };
}

function keyIn({ searchParams }: URL, { key }: TableApi): Values | undefined {
  const parse = (name: string): unknown => (searchParams.has(name) ? key.fields[name]?.parse(searchParams.get(name) ?? "") : undefined);
  const values = Object.fromEntries(Object.keys(key.fields).map((name) => [name, parse(name)]));
  return key.check(values) === undefined ? values : undefined;
}
