/** CL60: `setLimits` signs both the loss limit and the monitor, so the one that the caller leaves out comes from a proof. */

import type { Client } from "../../../../client/modules/client.ts";
import { inputError, orThrow } from "../../../../client/modules/errors.ts";
import { fail, withAdvice } from "../../../../client/modules/failures.ts";
import { proveLatestEntry } from "../../../../client/modules/latest_proof.ts";
import { rememberingBls } from "../../../../client/runtime_bls.ts";
import { verifySlot } from "../../../client/market_proof.ts";
import { readMarkets } from "../../../client/terms.ts";
import type { Guarded, GuardsContext } from "./context.ts";

/** The subaccount with its limits in a certified state that includes the client's writes. Throws ClientError. */
export async function withProvenLimits({ client, module }: GuardsContext, reported: Guarded): Promise<Guarded> {
  if (!client.provesTerms) return reported;
  const proven = await proveLatestEntry(module.limits, { slot: await provenSlot(client, reported.id) });
  // The table is not ordered, so a node could deny a row to reset its limit or to remove its monitor.
  if (!proven.ok && proven.reason === "absenceUnprovable")
    throw inputError(
      `The node shows no limits of subaccount ${reported.id.subaccount}, and cannot prove that it has none. Give both the loss limit ` +
        "(0 is the default) and the monitor (--monitor none, or `monitor: null`).",
    );
  return { ...reported, ...orThrow(proven, { what: "The limits could not be proven" }).value };
}

function provenSlot(client: Client, { owner, subaccount: number }: Guarded["id"]): Promise<number> {
  return readMarkets<number>(client, async (rpc, _, light, minHeight) => {
    const shown = await rpc.subaccount({ owner, number });
    if (!shown.ok) return shown;
    const { certified } = shown.value;
    if (certified === undefined) return fail("notCertified");
    const state = await light.verifyStateRoot(certified);
    const validators = state.ok ? await light.trustOf(certified) : state;
    if (!validators.ok) return withAdvice(validators);
    const proven = verifySlot({ owner, number, certified }, { ...validators.trust, bls: rememberingBls(validators.trust.bls) });
    if (!proven.ok) return fail("wrongRoot");
    return proven.header.executedHeight < minHeight ? fail("behind") : { ok: true, value: proven.value.slot };
  });
}
