/** OG1: the genesis file of a consortium leaves out every key about money, since each has only one value there. */

import { DEFAULT_MEMBERS_PARAMETERS } from "../../types/members/members.ts";
import { consortium, NO_MONEY } from "../../types/modules/consortium.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";

type Json = Readonly<Record<string, unknown>>;

const IMPLIED_PARAMETERS: Json = Object.fromEntries(
  Object.entries(NO_MONEY.parameters).map(([key, value]) => [key, typeof value === "bigint" ? `${value}` : value]),
);

/** What is malformed is left for the schema to report. */
export function withImpliedMoney(json: unknown): unknown {
  if (!isRecord(json) || json.assets !== undefined || !isRecord(json.parameters)) return json;
  const planned: unknown = Object(json.plan).modules;
  const isFounded = Array.isArray(planned) && planned.some((entry) => Object(entry).id === consortium.id);
  const isSuccessor = json.origin !== undefined && json.parameters.feeAsset === undefined;
  if (!isFounded && !isSuccessor) return json;
  return { assets: NO_MONEY.assets, balances: NO_MONEY.balances, ...json, parameters: { ...IMPLIED_PARAMETERS, ...json.parameters } };
}

export function withoutImpliedMoney({ assets: _, balances: __, ...json }: Json): Json {
  const without = (section: unknown, implied: Json): Json =>
    Object.fromEntries(Object.entries(Object(section)).filter(([key, value]) => implied[key] !== value));
  const { finePercent } = DEFAULT_MEMBERS_PARAMETERS;
  return { ...json, parameters: without(json.parameters, IMPLIED_PARAMETERS), members: without(json.members, { finePercent }) };
}
