/** AK11: the keys against which the chain verifies owners' transfer batches, as the operator's node reports them. */

import type { Client } from "../../../../client/modules/client.ts";
import { orThrow } from "../../../../client/modules/errors.ts";
import type { ReadOptions } from "../../../../client/modules/interface.ts";
import { hasPresentKeys } from "../../../../client/rekey/present_key.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { rekey } from "../../../../types/modules/rekey.ts";
import { READ } from "./context.ts";

/** Throws ClientError. */
export type KeyReader = (owner: AccountId, options?: ReadOptions) => Promise<AccountId>;

/** On a chain whose modules take ids for keys, it looks so often for an upgrade. */
const UPGRADE_MS = 2_000;

export function createKeyReader(client: Client): KeyReader {
  let known: { readonly hasKeys: Promise<boolean>; untilMs: number } | undefined;
  return async (account, options) => {
    if (known === undefined || Date.now() >= known.untilMs) known = { hasKeys: hasPresentKeys(client), untilMs: Date.now() + UPGRADE_MS };
    const asked = known;
    if (!(await asked.hasKeys)) return account;
    asked.untilMs = Number.POSITIVE_INFINITY;
    return orThrow(await client.use(rekey).rekey.accounts.get({ account }, options), READ).value?.key ?? account;
  };
}
