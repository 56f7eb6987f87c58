/** AK11, AK12: which key signs for an account outside a transaction, and which keys read its private accounts. All throw ClientError. */

import type { AccountId } from "../../types/ids.ts";
import { rekey } from "../../types/modules/rekey.ts";
import { changesOf, LATEST_REVISION } from "../../types/revisions.ts";
import { modulesRoute } from "../../types/rpc/module_routes.ts";
import type { Client } from "../modules/client.ts";
import { orThrow } from "../modules/errors.ts";
import type { ReadOptions } from "../modules/interface.ts";
import type { Signer } from "../signer.ts";

export const UNREAD = { what: "The account's key could not be proven" } as const;

/** What a wallet says when none of its keys opens a private account. */
export const OLD_SEED_ADVICE = "If the account has changed its key, add its old seed to the recovery key: SEED:ACCOUNT:OLDSEED.";

export const publicKeyOf = ({ id, signingKey }: Signer): string => signingKey ?? id;

/** AK12: the present key first. */
export const viewSignersOf = (signer: Signer): readonly Signer[] => [signer, ...(signer.earlierKeys ?? [])];

/** Whether the chain's modules verify signatures against present keys. It is one node's word. */
export async function hasPresentKeys(client: Pick<Client, "read">, options: ReadOptions = {}): Promise<boolean> {
  const { modules } = await client.read((_, call) => call(modulesRoute, {}, { signal: options.signal }), options);
  const revision = modules.find(({ name }) => name === "revision")?.version ?? 0;
  return modules.some(({ id }) => id === rekey.id) && changesOf(Math.min(revision, LATEST_REVISION)).presentKeys;
}

/** The key that signs the account's transactions. On a chain without the module that is its id. */
export async function provePresentKey(client: Client, account: AccountId, options?: ReadOptions): Promise<AccountId> {
  const proven = await client.use(rekey).rekey.accounts.prove({ account }, options);
  return !proven.ok && proven.reason === "moduleInactive" ? account : (orThrow(proven, UNREAD).value?.key ?? account);
}

/** What `context.keyOf` gives a module. */
export const proveModuleKey = async (client: Client, account: AccountId, options?: ReadOptions): Promise<AccountId> =>
  (await hasPresentKeys(client, options)) ? provePresentKey(client, account, options) : account;
