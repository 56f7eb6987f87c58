/** VM12, CL60: the prices behind a call's limits. A node that overstates them would lift what a program may take from its caller. */

import { capFloorsOf } from "../../../../client/fees.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { plannedParametersOf } from "../../../../client/modules/planned_parameters.ts";
import type { Session } from "../../../../client/modules/session.ts";
import { programs as api } from "../api.ts";
import { refusal } from "./reads.ts";

interface Connection {
  readonly client: Client;
  readonly session: Session;
}

/** Gas may cost so many times its present price when the operation runs. */
const PRICE_FACTOR = 4;

/** Throws ClientError if the node reports a price above the limit, since the operation would fail in public. */
export async function gasPriceMaxOf({ client, session }: Connection, subject: string, reported: number): Promise<number> {
  if (!client.provesTerms) return PRICE_FACTOR * reported;
  const floor = capFloorsOf((await client.chain()).genesis).gas;
  const gasPriceMax = PRICE_FACTOR * (reported <= floor ? floor : Math.max(floor, await provenGasPrice(session)));
  if (reported <= gasPriceMax) return gasPriceMax;
  throw refusal(subject, "unprovenTerms", `The node reports a gas price of ${reported} without a proof. Try again, or ask another node`);
}

/** No proof covers a parameter that a plan has set later. A module that came by a plan is held to the default, a hundredth of the fee
 *  asset. Throws ClientError if the node reports more. */
export async function cellDepositOf({ client }: Connection, subject: string, reported: bigint): Promise<bigint> {
  if (!client.provesTerms) return reported;
  const [{ genesis }, { decimals = 0 }] = await Promise.all([client.chain(), client.asset()]);
  const known = plannedParametersOf(genesis, api)?.cellDeposit ?? 10n ** BigInt(Math.max(0, decimals - 2));
  if (reported <= known) return known;
  throw refusal(subject, "unprovenTerms", "Nothing proves the deposit for a storage slot. Give depositMax or --deposit-max");
}

/** 0 if no node proves it. */
async function provenGasPrice({ nodes }: Session): Promise<number> {
  const { provePrices } = await import("../../../../client/floor_proof.ts");
  for (const endpoint of nodes.inOrder()) {
    const node = await endpoint.connect();
    const prices = node.ok ? await provePrices(node.rpc, node.light) : undefined;
    if (prices !== undefined) return prices.gas;
  }
  return 0;
}
