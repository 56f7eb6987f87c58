/** CF11 A register with compare-and-set, made of the ledger's own operations so that it needs no module. Its value is what one account has
 *  received. Each value that it has had is an open account, its marker. */

import type { Call, Completion } from "../../../chaos/history/history.ts";
import { FEE_ASSET, FUNDS, SECOND_ASSET } from "../../../chaos/workload/genesis.ts";
import type { Client } from "../../../client/modules/client.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import type { OperationOptions } from "../../../client/modules/interface.ts";
import { openAccount, transfer } from "../../../client/operations.ts";
import { markerOf, REGISTER } from "./accounts.ts";

type CallOptions = Pick<OperationOptions, "signal" | "onSigned">;

/** Resolves with what the SDK has told its caller. */
export async function callRegister(client: Client, call: Call, options: CallOptions): Promise<Completion> {
  try {
    return await (call.f === "read" ? read(client, options) : compareAndSet(client, call.from, options));
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    const { receipt, reason, mayHappenUntil } = error;
    if (receipt === undefined) return { type: mayHappenUntil === "never" ? "fail" : "info", error: reason };
    const [atOld, atNew] = receipt.results;
    return {
      type: "fail",
      height: receipt.height,
      error: atOld === "payeeNotFound" ? "lower" : atNew === "accountExists" ? "higher" : reason,
    };
  }
}

async function read(client: Client, { signal }: CallOptions): Promise<Completion> {
  const { units, height } = await client.balance({ account: REGISTER, asset: SECOND_ASSET, signal });
  return { type: "ok", value: Number(units - FUNDS), height };
}

async function compareAndSet(client: Client, from: number, options: CallOptions): Promise<Completion> {
  const operations = [
    transfer({ to: markerOf(from), asset: FEE_ASSET, amount: 1n }),
    openAccount({ account: markerOf(from + 1), asset: FEE_ASSET }),
    transfer({ to: REGISTER, asset: SECOND_ASSET, amount: 1n }),
  ];
  // The ledger's model must be able to read every transaction.
  const { height } = await client.send(operations, { ...options, sealed: false });
  return { type: "ok", height };
}
