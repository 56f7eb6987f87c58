/** BR75: a relayer keeps the fees of reporting a fork, or a thief could first have it spend all its money on relays. BR78: it slows down
 *  as the price of gas rises, since the senders of its packets do not pay that price. */

import { type OperationFees, readFees } from "../../../../../client/modules/fee_reserve.ts";
import { lending } from "../../../lending/api.ts";
import { bridges as api } from "../../api.ts";
import { decodePacket } from "../../wire/packet.ts";
import { BLOCK_CALL_GAS_MAX } from "../../wire/terms.ts";
import { refusal } from "../end.ts";
import type { Direction } from "./events.ts";

/** One of them may lose a race, or fail. */
const FORKS = 2n;
const CONGESTION_PAUSE_MS_MAX = 30_000;

/** Returns the chain's fees. Throws ClientError "feesReserved" unless the account can pay for `count` of these operations, and for the gas
 *  of `packets`, beside the reserve. */
export async function keepForkFees(
  { target: { client }, signal }: Pick<Direction, "target" | "signal">,
  operation: "relay" | "advance" | "claim",
  { count = 1, packets = [] }: { readonly count?: number; readonly packets?: readonly Uint8Array[] } = {},
): Promise<OperationFees> {
  const asked = {
    account: client.account as NonNullable<typeof client.account>,
    asset: (await client.chain()).genesis.parameters.feeAsset,
  };
  const [fees, { available }] = await Promise.all([
    readFees(client, { signal }),
    client.read((rpc) => rpc.account(asked, { nonces: 0, signal }), { signal }),
  ]);
  const reserve = FORKS * fees.highestOf(api, "fork");
  // The transaction's offer does not limit the price of this gas.
  const forCalls = BigInt(callGasOf(fees, packets)) * BigInt(fees.gas.highest);
  const needed = reserve + BigInt(count) * fees.presentOf(api, operation) + forCalls;
  // Sending revives an account that is cold, or says that it is missing.
  if (available === undefined || available >= needed) return fees;
  const kept = `The relayer keeps ${reserve} smallest units of the fee asset for reporting a fork.`;
  throw refusal("feesReserved", `${kept} Fund its account. It needs ${needed} in all to go on.`);
}

/** How long to pause after a relay of these packets (BR78). */
export function congestionPauseMsOf(fees: OperationFees, packets: readonly Uint8Array[]): number {
  const { price, floor, target } = fees.gas;
  if (price <= floor) return 0;
  const cost = (fees.gasOf(api, "relay") + callGasOf(fees, packets)) * price;
  return Math.min(CONGESTION_PAUSE_MS_MAX, Math.ceil((1_000 * cost) / (target * floor)));
}

/** The most gas that one relay pays for the calls and pledges among these packets (BR9, BR36). */
function callGasOf(fees: OperationFees, packets: readonly Uint8Array[]): number {
  let gas = 0;
  for (const packet of packets.map(decodePacket)) gas += packet?.kind === "pledge" ? fees.gasOf(lending, "post") : (packet?.gas ?? 0);
  return Math.min(gas, BLOCK_CALL_GAS_MAX);
}
