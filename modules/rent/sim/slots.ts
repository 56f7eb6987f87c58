/** The operations of rent as slots, and its queries on a ledger. */

import { query } from "../../../chaos/modules/reading.ts";
import type { Ledger } from "../../../ledger/ledger.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { Layout, Values } from "../../../types/modules/declaration.ts";
import { encodeLongOperation } from "../../../types/modules/long_operation.ts";
import { type AccountKey, encodeAccountKeys, type ProvenLeaf } from "../../../types/rent/leaf.ts";
import type { InferShape } from "../../../types/schema/index.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { rent } from "../api.ts";

type Queries = typeof rent.queries;

export const renew = (key: AccountKey): Operation[] => slotsOf(rent.operations.renew, key);
export const evict = (keys: readonly AccountKey[]): Operation[] => slotsOf(rent.operations.evict, { accounts: encodeAccountKeys(keys) });
export const revive = (leaf: ProvenLeaf): Operation[] => slotsOf(rent.operations.revive, leaf);

export function slotsOf(layout: Layout, input: Values): Operation[] {
  const payload = new Uint8Array(layout.bytes);
  layout.encode(input, payload, 0);
  return encodeLongOperation({ module: rent.id, operation: layout.number, payload });
}

/** Throws unless the module is active and its query succeeds. */
export function ask<Name extends keyof Queries>(
  ledger: Ledger,
  name: Name,
  input: Values<Queries[Name]["input"]>,
): InferShape<Queries[Name]["output"]> {
  const output = query(ledger, rent, name, input);
  if (output === undefined) throw new Error("rent is not active");
  return output;
}

export function leavesOf(ledger: Ledger, account: AccountId): readonly ProvenLeaf[] {
  const leaves: ProvenLeaf[] = [];
  for (let from = 1; from !== 0;) {
    const page = ask(ledger, "cold", { account, from });
    leaves.push(...page.leaves);
    from = page.next;
  }
  return leaves;
}
