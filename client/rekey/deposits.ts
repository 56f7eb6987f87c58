/** AK9: refuses deposits that a change of keys would lose. The checks throw ClientError. */

import type { AccountId } from "../../types/ids.ts";
import { rekey } from "../../types/modules/rekey.ts";
import type { Client } from "../modules/client.ts";
import { inputError, orThrow } from "../modules/errors.ts";
import type { Signer } from "../signer.ts";
import { hasPresentKeys, publicKeyOf } from "./present_key.ts";

/** Nobody can spend money under the id of a key that signs for another account. */
export async function checkIsAccount(client: Client, id: AccountId): Promise<void> {
  const proven = await client.use(rekey).rekey.keys.prove({ key: id });
  if (!proven.ok && proven.reason === "moduleInactive") return;
  const account = orThrow(proven, { what: "The account could not be proven" }).value?.account ?? id;
  if (account !== id) throw inputError(`${id} is only a key of the account ${account}. Name that account, or give its whole recovery key.`);
}

/** For a module that takes signatures outside transactions. Below revision 3 it verifies them against the account's first key. */
export async function checkKeyCounts(client: Client, signer: Signer): Promise<void> {
  if (publicKeyOf(signer) !== signer.id && !(await hasPresentKeys(client))) checkHasFirstKey(signer);
}

export function checkHasFirstKey(signer: Signer): void {
  if (publicKeyOf(signer) !== signer.id)
    throw inputError("Below revision 3 this module still accepts the account's old key. Deposit from a new account.");
}
