/** Reads custody on a ledger. */

import type { Ledger } from "../../../ledger/ledger.ts";
import { rowsOf } from "../../../ledger/modules/funds.ts";
import type { TableReader, ValuesOf } from "../../../ledger/modules/interface.ts";
import { ZERO_HASH } from "../../../types/ids.ts";
import type { Values } from "../../../types/modules/declaration.ts";
import type { InferShape } from "../../../types/schema/index.ts";
import { type CustodyState, custody, type SignedRecord } from "../api.ts";
import { addressOf, NOBODY } from "../wire/terms.ts";
import type { SignedWithdrawal } from "../wire/typed_data.ts";

type Queries = typeof custody.queries;
type Tables = typeof custody.tables;

const activeOf = (ledger: Ledger) => ledger.modules.active.find(({ api }) => api.id === custody.id);

/** Undefined while the module is not active. */
export function ask<Name extends keyof Queries>(
  ledger: Ledger,
  name: Name,
  input: Values<Queries[Name]["input"]>,
): InferShape<Queries[Name]["output"]> | undefined {
  const result = activeOf(ledger)?.query(name, input);
  if (result?.ok === false) throw new Error(result.message);
  return result?.output as InferShape<Queries[Name]["output"]> | undefined;
}

export const stateOf = (ledger: Ledger): CustodyState | undefined => ask(ledger, "status", {});

export function rowsIn<Name extends keyof Tables>(ledger: Ledger, name: Name) {
  const table = activeOf(ledger)?.tables[name] as TableReader<ValuesOf<Tables[Name]["key"]>, ValuesOf<Tables[Name]["value"]>> | undefined;
  return table === undefined ? [] : rowsOf(table);
}

export function openOf(ledger: Ledger, unsignedBy = NOBODY): readonly SignedRecord[] {
  const all: SignedRecord[] = [];
  for (let from: string | undefined = ZERO_HASH; from !== undefined; ) {
    const page: InferShape<Queries["open"]["output"]> | undefined = ask(ledger, "open", { from, unsignedBy });
    all.push(...(page?.withdrawals ?? []));
    from = page?.next ?? undefined;
  }
  return all;
}

export const messageOf = (record: SignedRecord): SignedWithdrawal => ({ ...record, to: addressOf(record.to) });
