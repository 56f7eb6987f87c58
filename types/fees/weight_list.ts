/** FE13: the parameter `weights`, such as "markets.place=4,oracles.report=8,margin.hookStep=20", and what its names mean. */

import { MARKET_OPERATION_KINDS } from "../markets/market_operation.ts";
import type { ModuleApi } from "../modules/declaration.ts";
import { LONG_KINDS } from "../modules/long_operation.ts";
import { OPERATION_KINDS } from "../transactions/transaction.ts";
import type { OperationWeight } from "./gas.ts";

export const WEIGHT_MAX = 4_096;
/** FE14: stands for each step of a module's hooks. */
export const HOOK_STEP = "hookStep";

export interface NamedWeight {
  readonly owner: string;
  readonly name: string;
  readonly gas: number;
}

/** Every release must accept the same names. So `reserve` has none, and takes the weight of `pend`. */
const { reserve: _, ...NAMED_KINDS } = OPERATION_KINDS;

const SLOT_KINDS: ReadonlyMap<string, Readonly<Record<string, number>>> = new Map<string, Readonly<Record<string, number>>>([
  ["ledger", NAMED_KINDS],
  ["markets", MARKET_OPERATION_KINDS],
]);

/** Undefined if an item is malformed, repeated or out of range, or names no operation of the ledger or the markets. */
export function parseWeightList(text: string): readonly NamedWeight[] | undefined {
  const list: NamedWeight[] = [];
  for (const item of text === "" ? [] : text.split(",")) {
    const [, owner, name, digits] = /^ *([A-Za-z][\w-]*)\.([A-Za-z]\w*) *= *([1-9]\d{0,3}) *$/.exec(item) ?? [];
    if (owner === undefined || name === undefined || Number(digits) > WEIGHT_MAX) return undefined;
    if (list.some((each) => each.owner === owner && each.name === name)) return undefined;
    const kinds = SLOT_KINDS.get(owner);
    if (kinds !== undefined && !Object.hasOwn(kinds, name)) return undefined;
    list.push({ owner, name, gas: Number(digits) });
  }
  return list;
}

/** Undefined unless it names an operation of the ledger, the markets, or one of `active`. */
export function resolveWeight({ owner, name, gas }: NamedWeight, active: readonly ModuleApi[]): OperationWeight | undefined {
  const kind = SLOT_KINDS.get(owner)?.[name];
  if (kind !== undefined) return { kind, module: 0, operation: 0, gas };
  const api = active.find((each) => each.name === owner);
  const operation = api?.operations[name]?.number;
  return api === undefined || operation === undefined ? undefined : { kind: LONG_KINDS.head, module: api.id, operation, gas };
}
