/** CL60: the terms that a call takes over from a trigger or a position, from proofs. A client that trusts its node keeps what it has read. */

import { orThrow } from "../../../../client/modules/errors.ts";
import { proveLatestEntry } from "../../../../client/modules/latest_proof.ts";
import { moduleVersion } from "../../../../client/modules/versions.ts";
import { notSent } from "../../../client/markets/funding.ts";
import { provenOrder } from "../../../client/markets/proven_order.ts";
import { margin } from "../api.ts";
import { mayHaveTriggerOptions } from "../versions.ts";
import { chosenOptionsOf } from "../wire/trigger_options.ts";
import type { MarginContext } from "./context.ts";
import { FOR_PLACING } from "./earlier_chains.ts";
import { isWaitingTrigger, type Placed, placedOfOrder, placedOfTrigger, type StoredTrigger, storedTriggerOf } from "./order_terms.ts";
import type { MarginAccountId } from "./views.ts";

type Proving = Pick<MarginContext, "client" | "module">;

export const noTriggerMessage = (id: number): string => `The subaccount has no trigger ${id}. It may have fired or ended.`;

/** The order or trigger that a change begins with, with proven terms. An order's open size stays as it was reported, since its cancel
 *  names it (X16). */
export async function provenPlaced(proving: Proving, owner: MarginAccountId["owner"], reported: Placed): Promise<Placed> {
  const { id, subaccount, size } = reported;
  if (!proving.client.provesTerms) return reported;
  if (isWaitingTrigger(reported))
    return placedOfTrigger(await provenTrigger(proving, { owner, subaccount }, storedTriggerOf(reported)), subaccount);
  return placedOfOrder({ ...(await provenOrder(proving.client, { owner, number: subaccount, id })), size }, subaccount);
}

/** The trigger with proven terms. Lots that change by themselves stay as they were reported: an amendment names them, and fails if they
 *  are false. */
export async function provenTrigger(
  { client, module }: Proving,
  account: MarginAccountId,
  reported: StoredTrigger,
): Promise<StoredTrigger> {
  if (!client.provesTerms) return reported;
  const { id, size, pendingSize, hasFired } = reported;
  const key = { ...account, id };
  const hasOptions = mayHaveTriggerOptions(await moduleVersion(client, margin, FOR_PLACING));
  const [row, options] = await Promise.all([
    proveLatestEntry(module.triggers, key),
    hasOptions ? proveLatestEntry(module.triggerOptions, key) : undefined,
  ]);
  const what = { what: "The trigger could not be proven" };
  const { value } = orThrow(row, what);
  if (value === undefined) throw notSent("orderNotFound", noTriggerMessage(id));
  const { market, side, kind, isReduceOnly, triggerPrice, limit } = value;
  const chosen = chosenOptionsOf((options && orThrow(options, what).value) ?? {});
  const lots = chosen.persists || chosen.followsPosition ? size : value.size;
  return { id, market, side, kind, isReduceOnly, triggerPrice, limit, size: lots, pendingSize, hasFired, ...chosen };
}

/** In lots, negative if short. The request names the market, so it is only for what is sent unencrypted. */
export async function provenLots(context: MarginContext, account: MarginAccountId, market: number): Promise<number> {
  const proven = await proveLatestEntry(context.module.positions, { ...account, market });
  const { long = 0, short = 0 } = orThrow(proven, { what: "The position could not be proven" }).value ?? {};
  return long - short;
}
