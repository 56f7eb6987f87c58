/** Reads a module's tables and queries from a ledger in this process. */

import type { Ledger } from "../../../../../ledger/ledger.ts";
import { rowsOf } from "../../../../../ledger/modules/funds.ts";
import type { ValuesOf } from "../../../../../ledger/modules/interface.ts";
import { assert } from "../../../../../types/assert.ts";
import type { ModuleApi, Values } from "../../../../../types/modules/declaration.ts";
import type { InferShape } from "../../../../../types/schema/index.ts";
import { custody } from "../../api.ts";

export type ReadLedger = Pick<Ledger, "modules" | "query" | "service">;

const activeOf = ({ modules }: ReadLedger, { id }: ModuleApi) => modules.active.find(({ api }) => api.id === id);

/** None if the chain lacks the module, or its version lacks the table. */
export function rowsIn<A extends ModuleApi, Name extends keyof A["tables"] & string>(ledger: ReadLedger, api: A, name: Name) {
  const table = activeOf(ledger, api)?.tables[name];
  return (table === undefined ? [] : rowsOf(table)) as (ValuesOf<A["tables"][Name]["key"]> & ValuesOf<A["tables"][Name]["value"]>)[];
}

/** The entries that custody keeps, oldest first. */
export const journalIn = (ledger: ReadLedger) => rowsIn(ledger, custody, "journal").sort((left, right) => left.entry - right.entry);

/** Undefined if the chain lacks the module, or the query finds nothing. */
export function queryIn<A extends ModuleApi, Name extends keyof A["queries"] & string>(
  ledger: ReadLedger,
  api: A,
  name: Name,
  input: Values,
) {
  const result = activeOf(ledger, api)?.query(name, input);
  assert(result?.ok !== false, `the query ${api.name}.${name} succeeds`);
  return result?.output as InferShape<A["queries"][Name]["output"]> | undefined;
}
