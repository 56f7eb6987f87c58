/** AK9: refuses deposits that a change of keys would lose. Both checks throw ClientError. */

import type { AccountId } from "../../types/ids.ts";
import { rekey } from "../../types/modules/rekey.ts";
import type { Client } from "../modules/client.ts";
import { inputError, orThrow } from "../modules/errors.ts";
import type { Signer } from "../signer.ts";

/** Nobody can spend money under the id of a key that signs for another account. */
export async function checkIsAccount(client: Client, id: AccountId): Promise<void> {
  const proven = await client.use(rekey).rekey.keys.prove({ key: id });
  if (!proven.ok && proven.reason === "moduleInactive") return;
  const account = orThrow(proven, { what: "The account could not be proven" }).value?.account ?? id;
  if (account !== id) throw inputError(`${id} is only a key of the account ${account}. Name that account, or give its whole recovery key.`);
}

/** A rollup checks signatures against the account's id, which is its first key. */
export function checkHasFirstKey({ id, signingKey }: Signer): void {
  if ((signingKey ?? id) !== id) throw inputError("A rollup still accepts this account's old key. Deposit from a new account.");
}
