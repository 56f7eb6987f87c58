/** For an extension whose operation pays the sender in an asset in which it may have no account. */

import type { Operation } from "../../types/transactions/transaction.ts";
import { openAccount } from "../operations.ts";
import type { Client } from "./client.ts";
import type { ReadOptions } from "./interface.ts";

/** The operation that opens the client's account in an asset, unless that is open. CS14: a cold fee account is revived before the transaction
 *  runs, so opening it would fail, and take the linked operations with it. */
export async function ownOpening(
  client: Client,
  { asset, signal }: { readonly asset: number } & Pick<ReadOptions, "signal">,
): Promise<readonly Operation[]> {
  const { account } = client;
  if (account === undefined || asset === (await client.chain()).genesis.parameters.feeAsset) return [];
  const { available } = await client.read((rpc) => rpc.account({ account, asset }, { nonces: 0, signal }));
  return available === undefined ? [openAccount({ account, asset })] : [];
}
