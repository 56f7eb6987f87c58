/** FE16: the fee cap of commands, and the offer of those that sign without the SDK's client. */

import { type OfferRequest, offerFor } from "../../client/fees.ts";
import type { Rpc } from "../../client/rpc.ts";
import { usageFailure } from "../command/failure.ts";

/** A decimal in whole units of the fee asset. */
export const feeCapOf = (): string | undefined => process.env.SEALSTONE_FEE_CAP?.trim() || undefined;

/** The `feeMax` of an open transaction. A node that does not report prices has the fees of genesis. Throws CommandFailure "usage". */
export async function advisedOffer(
  rpc: Pick<Rpc, "fees">,
  request: Pick<OfferRequest, "genesis" | "operations" | "slots" | "available">,
): Promise<bigint> {
  const answer = await rpc.fees();
  const quote = answer.ok && answer.value.isDynamic ? answer.value : undefined;
  const offer = offerFor({ ...request, quote, kind: "open", feeCap: feeCapOf() });
  if (offer === "badFee") throw usageFailure('SEALSTONE_FEE_CAP must be an amount of the fee asset, such as "0.05"');
  if (offer === "feeAboveCap") throw usageFailure("the fee is above your cap: wait until prices fall, or raise SEALSTONE_FEE_CAP");
  return offer;
}
