/** X461: the query that lists an owner's margin accounts. */

import { OWNER_ACCOUNTS_MAX } from "../wire/contracts.ts";
import type { AccountKey, Store } from "./store.ts";

/** The subaccounts from `from` on that are margin accounts. `next` begins the following page, and is 0 after the last. */
export function subaccountsOf({ context }: Store, { owner, from }: { readonly owner: AccountKey["owner"]; readonly from: number }) {
  const { entries } = context.tables.accounts.list({ from: { owner, subaccount: from }, limit: OWNER_ACCOUNTS_MAX + 1 });
  const numbers = entries.flatMap(({ key }) => (key.owner === owner ? key.subaccount : []));
  return { numbers: numbers.slice(0, OWNER_ACCOUNTS_MAX), next: numbers[OWNER_ACCOUNTS_MAX] ?? 0 };
}
