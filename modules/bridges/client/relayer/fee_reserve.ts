/** BR75: a relayer keeps the fees of reporting a fork, or a thief could first have it spend all its money on relays. */

import { readFees } from "../../../../client/modules/fee_reserve.ts";
import { bridges as api } from "../../api.ts";
import { refusal } from "../end.ts";
import type { Direction } from "./events.ts";

/** One of them may lose a race, or fail. */
const FORKS = 2n;

/** Throws ClientError "feesReserved" unless the account can pay for so many of these operations beside the reserve. */
export async function keepForkFees(
  { target: { client }, signal }: Pick<Direction, "target" | "signal">,
  operation: "relay" | "advance" | "claim",
  count = 1,
): Promise<void> {
  const asked = {
    account: client.account as NonNullable<typeof client.account>,
    asset: (await client.chain()).genesis.parameters.feeAsset,
  };
  const [fees, { available }] = await Promise.all([
    readFees(client, { signal }),
    client.read((rpc) => rpc.account(asked, { nonces: 0, signal }), { signal }),
  ]);
  const reserve = FORKS * fees.highestOf(api, "fork");
  // Sending revives an account that is cold, or says that it is missing.
  if (available === undefined || available >= reserve + BigInt(count) * fees.presentOf(api, operation)) return;
  throw refusal("feesReserved", `The relayer keeps ${reserve} smallest units of the fee asset for reporting a fork. Fund its account.`);
}
