/** CL60: `setLimits` signs both the loss limit and the monitor, so the one that the caller leaves out comes from a proof. */

import { inputError, orThrow } from "../../../../client/modules/errors.ts";
import { proveLatestEntry } from "../../../../client/modules/latest_proof.ts";
import { provenSlot } from "../../../client/markets/proven_slot.ts";
import type { Guarded, GuardsContext } from "./context.ts";

/** The subaccount with its limits in a certified state that includes the client's writes. Throws ClientError. */
export async function withProvenLimits({ client, module }: GuardsContext, reported: Guarded): Promise<Guarded> {
  if (!client.provesTerms) return reported;
  const { slot } = await provenSlot(client, { owner: reported.id.owner, number: reported.id.subaccount });
  const proven = await proveLatestEntry(module.limits, { slot });
  // The table is not ordered, so a node could deny a row to reset its limit or to remove its monitor.
  if (!proven.ok && proven.reason === "absenceUnprovable")
    throw inputError(
      `The node shows no limits of subaccount ${reported.id.subaccount}, and cannot prove that it has none. Give both the loss limit ` +
        "(0 is the default) and the monitor (--monitor none, or `monitor: null`).",
    );
  return { ...reported, ...orThrow(proven, { what: "The limits could not be proven" }).value };
}
