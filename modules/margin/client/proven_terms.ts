/** CL60: the terms that a call takes over from a trigger or a position, from proofs. A client that trusts its node keeps what it has read. */

import { notSent } from "../../../client/markets/orders.ts";
import { orThrow } from "../../../client/modules/errors.ts";
import { proveLatestEntry } from "../../../client/modules/latest_proof.ts";
import { chosenOptionsOf } from "../wire/trigger_options.ts";
import type { MarginContext } from "./context.ts";
import { hasTriggerOptions } from "./earlier_chains.ts";
import type { StoredTrigger } from "./order_terms.ts";
import type { MarginAccountId } from "./views.ts";

export const noTriggerMessage = (id: number): string => `The subaccount has no trigger ${id}. It may have fired or ended.`;

/** The trigger with proven terms. Its lots stay as they were reported: an amendment names them, and fails if they are false. */
export async function provenTrigger(context: MarginContext, account: MarginAccountId, reported: StoredTrigger): Promise<StoredTrigger> {
  const { client, module } = context;
  if (!client.provesTerms) return reported;
  const { id, size, pendingSize, hasFired } = reported;
  const key = { ...account, id };
  const hasOptions = hasTriggerOptions(await context.version());
  const [row, options] = await Promise.all([
    proveLatestEntry(module.triggers, key),
    hasOptions ? proveLatestEntry(module.triggerOptions, key) : undefined,
  ]);
  const what = { what: "The trigger could not be proven" };
  const { value } = orThrow(row, what);
  if (value === undefined) throw notSent("orderNotFound", noTriggerMessage(id));
  const { market, side, kind, isReduceOnly, triggerPrice, limit } = value;
  const chosen = chosenOptionsOf((options && orThrow(options, what).value) ?? {});
  return { id, market, side, kind, isReduceOnly, triggerPrice, limit, size, pendingSize, hasFired, ...chosen };
}

/** In lots, negative if short. The request names the market, so it is only for what is sent unencrypted. */
export async function provenLots(context: MarginContext, account: MarginAccountId, market: number): Promise<number> {
  const proven = await proveLatestEntry(context.module.positions, { ...account, market });
  const { long = 0, short = 0 } = orThrow(proven, { what: "The position could not be proven" }).value ?? {};
  return long - short;
}
