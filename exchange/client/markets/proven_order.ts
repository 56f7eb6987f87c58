/** CL60: the terms that an amendment takes over from an open order, from a proof. */

import { isNotFound } from "../../../client/http.ts";
import type { Client } from "../../../client/modules/client.ts";
import { fail, withAdvice } from "../../../client/modules/failures.ts";
import { rememberingBls } from "../../../client/runtime_bls.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import type { OpenOrder, OrderFlags } from "../../types/markets/markets.ts";
import { verifyOpenOrder } from "../market_proof.ts";
import { readMarkets } from "../terms.ts";
import { notSent } from "./funding.ts";

type Kept = Pick<OpenOrder, "side" | "price" | "tillMs"> & { readonly [Flag in keyof OrderFlags]?: boolean | undefined };

export const orderNotFound = (id: number) =>
  notSent("orderNotFound", `The subaccount has no open order ${id}. It may have been filled or cancelled.`);

/** The order in a certified state that includes the client's writes. With `reported`, it waits for a state that has those terms. Throws
 *  ClientError. */
export async function provenOrder(
  client: Client,
  name: SubaccountId & { readonly id: number },
  reported?: Kept,
): Promise<OpenOrder & OrderFlags> {
  const order = await readMarkets<(OpenOrder & OrderFlags) | undefined>(client, async (rpc, _, light, minHeight) => {
    const shown = await rpc.orderProof(name);
    if (!shown.ok && isNotFound(shown)) return { ok: true, value: undefined };
    if (!shown.ok) return shown.failure.type === "refused" && shown.failure.code === "busy" ? fail("notCertified") : shown;
    const state = await light.verifyStateRoot(shown.value);
    const validators = state.ok ? await light.trustOf(shown.value) : state;
    if (!validators.ok) return withAdvice(validators);
    const proven = verifyOpenOrder(name, shown.value, { ...validators.trust, bls: rememberingBls(validators.trust.bls) });
    if (!proven.ok) return fail("wrongRoot");
    if (proven.header.executedHeight < minHeight) return fail("behind");
    if (reported === undefined || keptOf(proven.value) === keptOf(reported)) return { ok: true, value: proven.value };
    return fail("notCertified", `The node reports other terms for order ${name.id} than it proves. Try again, or use another node.`);
  });
  if (order === undefined) throw orderNotFound(name.id);
  return order;
}

const keptOf = ({ side, price, tillMs, isPostOnly = false, isReduceOnly = false }: Kept): string =>
  [side, price, tillMs, isPostOnly, isReduceOnly].join();
