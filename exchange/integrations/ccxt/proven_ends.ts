/** CL23: a bot sends an order again that has ended without a trade, so a node's word for such an end is not enough. */

import type { Client } from "../../../client/modules/client.ts";
import { fail, withAdvice } from "../../../client/modules/failures.ts";
import { rememberingBls } from "../../../client/runtime_bls.ts";
import { type ProvenEvent, verifyMarketEvent } from "../../client/market_proof.ts";
import { provenSlot } from "../../client/markets/proven_slot.ts";
import { readMarkets } from "../../client/terms.ts";
import type { GoneEvent } from "../../types/markets/market_event.ts";
import { type Found, foundOf, type Lookup } from "../orders/lookup.ts";
import { isLive } from "../orders/order.ts";
import type { KnownOrder } from "../orders/sent_orders.ts";

const PROOF_WAIT_MS = 2_000;

/** Returns `found`, unless it says without a proof that the order has ended untraded. Then the order is pending.
 *  `sent` is the order as it was accepted. */
export async function withProvenEnd({ client, sent: orders }: Lookup, sent: KnownOrder, found: Found): Promise<Found> {
  const { outcome } = found;
  if (isLive(found) || (outcome?.filledSize ?? 0) > 0) return found;
  const pending: Found = { terms: sent, state: "pending" };
  // No proof links a trigger to its order, so its end is left to later reads.
  if (sent.isTrigger) return pending;
  const end = await provenEnd(client, sent).catch(() => undefined);
  const isUntraded = end !== undefined && end.size === sent.size;
  // X70: the chain may have cut a reduce-only order, and then its size does not show whether it has traded.
  const isSettled = isUntraded || (end !== undefined && sent.isReduceOnly === true);
  orders.remember({ ...sent, isEndUnproven: !isSettled });
  if (!isSettled || outcome === undefined) return pending;
  return isUntraded ? foundOf(sent, { ...outcome, status: "gone", why: end.why, openSize: end.size }) : { ...found, why: undefined };
}

/** Undefined if the event that the node names is not the end of this order. An earlier order may have had the same id. */
async function provenEnd(client: Client, { account, id, market, height: accepted = 0 }: KnownOrder): Promise<GoneEvent | undefined> {
  const signal = AbortSignal.timeout(PROOF_WAIT_MS);
  const { height, event } = await readMarkets<ProvenEvent>(
    client,
    async (rpc, _, light) => {
      const status = await rpc.order({ ...account, id }, { signal });
      const shown = status.ok ? await rpc.marketEvent(status.value, { signal }) : status;
      if (!shown.ok) return shown.failure.type === "refused" && shown.failure.code === "busy" ? fail("notCertified") : shown;
      const validators = await light.trustOf(shown.value);
      if (!validators.ok) return withAdvice(validators);
      const proven = verifyMarketEvent(shown.value, { ...validators.trust, bls: rememberingBls(validators.trust.bls) });
      return proven.ok ? proven : fail("wrongRoot");
    },
    { signal },
  );
  if (event.type !== "gone" || event.id !== id || event.market !== market || height < accepted) return undefined;
  const { slot, fromHeight = 0 } = await provenSlot(client, account, { signal, minHeight: height });
  return slot === event.subaccount && fromHeight <= height ? event : undefined;
}
