/** CL60: an operation on a margin account names an amount and no asset, so a false asset would give the amount a false scale. */

import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, orThrow } from "../../../../client/modules/errors.ts";
import { fail } from "../../../../client/modules/failures.ts";
import { proveLatestEntry } from "../../../../client/modules/latest_proof.ts";
import { margin } from "../api.ts";
import type { MarginAccountId } from "./views.ts";

const WHAT = { what: "Nothing was sent", type: "notSent" } as const;

/** Throws ClientError unless the account is in this asset. The request names the subaccount, so it is not for orders (CL47). */
export async function requireAsset(client: Client, account: MarginAccountId, asset: number): Promise<void> {
  if (!client.provesTerms) return;
  const { value } = orThrow(await proveLatestEntry(client.use(margin).margin.accounts, account), WHAT);
  if (value === undefined) {
    const { advice } = margin.errors.noMarginAccount;
    throw new ClientError(`${WHAT.what} (noMarginAccount). ${advice}`, { type: WHAT.type, reason: "noMarginAccount", advice });
  }
  if (value.asset !== asset) orThrow(fail("unprovenTerms", "The proven margin account is not in this asset. Use another node."), WHAT);
}
