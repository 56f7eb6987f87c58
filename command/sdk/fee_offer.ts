/** FE16, FE17: the fee cap of commands, and the offers of those that sign without the SDK's client. */

import { type OfferRequest, offerFor } from "../../client/fees.ts";
import type { Offers } from "../../client/offers.ts";
import type { PreparedTransaction } from "../../client/open.ts";
import type { Rpc } from "../../client/rpc.ts";
import { usageFailure } from "../failure.ts";

type Request = Pick<OfferRequest, "genesis" | "operations" | "slots" | "transactionKind" | "available">;

/** A decimal in whole units of the fee asset. */
export const feeCapOf = (): string | undefined => process.env.SEALSTONE_FEE_CAP?.trim() || undefined;

/** The `feeMax` of an open transaction. A node that does not report prices has the fees of genesis. Throws CommandFailure "usage". */
export async function advisedOffer(rpc: Pick<Rpc, "fees">, request: Request): Promise<bigint> {
  const offer = await askOffer(rpc, request);
  if (offer === "badFee") throw usageFailure('SEALSTONE_FEE_CAP must be an amount of the fee asset, such as "0.05"');
  if (typeof offer === "string") throw usageFailure("the fee is above your cap: wait until prices fall, or raise SEALSTONE_FEE_CAP");
  return offer;
}

/** For `followOffers`: the transaction with the offer `first`, and with higher ones up to the cap. `sign` must keep the nonce. */
export function risingOffers(
  rpc: Pick<Rpc, "fees" | "submit" | "transaction">,
  { request, first, sign }: { readonly request: Request; readonly first: bigint; readonly sign: (offer: bigint) => PreparedTransaction },
): Offers {
  let offer = first;
  return {
    transaction: sign(first),
    viaOf: () => rpc,
    async raise() {
      const next = await askOffer(rpc, { ...request, refused: offer });
      if (typeof next === "string" || next <= offer) return undefined;
      offer = next;
      return sign(next);
    },
  };
}

async function askOffer(rpc: Pick<Rpc, "fees">, request: Request & Pick<OfferRequest, "refused">): Promise<ReturnType<typeof offerFor>> {
  const answer = await rpc.fees();
  const quote = answer.ok && answer.value.isDynamic ? answer.value : undefined;
  return offerFor({ ...request, quote, kind: "open", feeCap: feeCapOf() });
}
