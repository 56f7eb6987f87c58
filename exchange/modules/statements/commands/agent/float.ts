/** BR17 The float on a real chain. */

import type { Client } from "../../../../../client/modules/client.ts";
import { ClientError } from "../../../../../client/modules/errors.ts";
import { transfer } from "../../../../../client/operations.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import type { JournalRow } from "./journal.ts";
import type { Float, RepairResult } from "./repair.ts";

export interface FloatOptions {
  readonly asset: number;
  readonly onRepair: ((row: JournalRow) => void) | undefined;
  readonly signal: AbortSignal | undefined;
}

/** `client` signs with the float's key. `look` throws ClientError. */
export function floatOf(client: Client, { asset, onRepair, signal }: FloatOptions): Float {
  return {
    async look() {
      const key = { account: client.account as AccountId, asset: (await client.chain()).genesis.parameters.feeAsset };
      const { units } = await client.balance({ asset, signal });
      const { nonces } = await client.read((rpc) => rpc.account(key, { nonces: 0, signal }), { signal });
      return { funds: units, nonce: (nonces?.used.at(-1) ?? (nonces?.base ?? 0) - 1) + 1 };
    },
    async pay(row) {
      const { to, amount, reference, nonce } = row;
      const how = { nonce, sealed: false, onSigned: () => onRepair?.(row), signal };
      try {
        const { height } = await client.send([transfer({ to, asset, amount, reference })], how);
        return { state: "paid", outcome: `paid in block ${height}` };
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        return resultOf(error, row);
      }
    },
  };
}

function resultOf({ receipt, reason, advice }: ClientError, { nonce }: JournalRow): RepairResult {
  if (reason === "nonceReplayed" || reason === "nonceTooOld")
    return { state: "reserved", outcome: `its nonce ${nonce} is used; if it stays missing, the repair has failed and is left to a person` };
  // BR23: a failure frees its amount of the limit, so a node's word for it is not enough.
  if (receipt?.proven === "result")
    return { state: "failed", outcome: `failed in block ${receipt.height} (${reason}), and is left to a person` };
  return { state: "reserved", outcome: `no result yet, so the next run sends it again with nonce ${nonce} (${reason}: ${advice})` };
}
