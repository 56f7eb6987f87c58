/** CF11 A register with compare-and-set, made of the ledger's own operations so that it needs no module. Its value is what one account has
 *  received. Each value that it has had is an open account, its marker. */

import { type Failed, failed } from "../../../chaos/history/recorder.ts";
import { FEE_ASSET, FUNDS, SECOND_ASSET } from "../../../chaos/workload/genesis.ts";
import type { Client } from "../../../client/modules/client.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import type { OperationOptions } from "../../../client/modules/interface.ts";
import { openAccount, transfer } from "../../../client/operations.ts";
import { markerOf, REGISTER } from "./accounts.ts";
import type { Reading } from "./checks.ts";

type CallOptions = Pick<OperationOptions, "signal" | "onSigned">;

/** Reads if `from` is undefined. Throws the SDK's error if the call may still take effect. */
export async function callRegister(client: Client, from: number | undefined, options: CallOptions): Promise<Reading | Failed> {
  try {
    return await (from === undefined ? read(client, options) : compareAndSet(client, from, options));
  } catch (error) {
    if (!(error instanceof ClientError) || error.mayHappenUntil !== "never") throw error;
    const { receipt, reason } = error;
    if (receipt === undefined) return failed(reason);
    const [atOld, atNew] = receipt.results;
    return failed(atOld === "payeeNotFound" ? "lower" : atNew === "accountExists" ? "higher" : reason, { height: receipt.height });
  }
}

async function read(client: Client, { signal }: CallOptions): Promise<Reading> {
  const { units, height } = await client.balance({ account: REGISTER, asset: SECOND_ASSET, signal });
  return { value: Number(units - FUNDS), height };
}

async function compareAndSet(client: Client, from: number, options: CallOptions): Promise<Reading> {
  const operations = [
    transfer({ to: markerOf(from), asset: FEE_ASSET, amount: 1n }),
    openAccount({ account: markerOf(from + 1), asset: FEE_ASSET }),
    transfer({ to: REGISTER, asset: SECOND_ASSET, amount: 1n }),
  ];
  // The ledger's model must be able to read every transaction.
  const { height } = await client.send(operations, { ...options, sealed: false });
  return { height };
}
