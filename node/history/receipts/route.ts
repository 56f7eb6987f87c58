/** X60: responds with a receipt's Merkle path to a state root that the validators certified. */

import { receiptAt } from "../../../storage/indexes/receipt_positions.ts";
import type { Height } from "../../../types/ids.ts";
import type { resultProofRoute } from "../../../types/rpc/receipt_proof.ts";
import type { InputOf } from "../../../types/rpc/route.ts";
import { NOT_FINAL_MESSAGE } from "../../../types/rpc/transactions.ts";
import type { FastChoice } from "../../../types/rpc/values.ts";
import { receiptProofCodec } from "../../../types/transactions/receipt_proof.ts";
import type { CertifiedState } from "../../modules/service.ts";
import type { NodeCore } from "../../rpc/core.ts";
import { absent, busy, failureResponse, notFound } from "../../rpc/http/errors.ts";
import { executionOrdersOf } from "../../rpc/readers/execution_order.ts";
import { ask } from "../../threads/ask.ts";
import type { Asked } from "../keeper.ts";
import type { ProofWaits } from "./proof_waits.ts";
import type { ReceiptProver } from "./prover.ts";

export interface ReceiptReads extends Pick<ReceiptProver, "proveReceipt"> {
  /** The first known height. */
  readonly first: Height;
}

interface Receipts {
  readonly certified: (choice: FastChoice) => CertifiedState | undefined;
  /** Undefined: this node keeps none. */
  readonly history: Asked<ReceiptReads> | undefined;
}

export interface ReceiptSource {
  /** Undefined while the chain has no receipt history (X59). */
  readonly receipts: Receipts | undefined;
  readonly waitForProof: ProofWaits["wait"];
}

export const NOT_YET = busy("no certified header names a state that has this yet");
const NOT_FINAL = notFound(NOT_FINAL_MESSAGE, "ask /v1/transactions/<hash> where it stands");
const NO_RECEIPTS = absent(
  "markets",
  "this chain has no markets and no other module, so its state has no receipts",
  "its block proves that it is final",
);
const NO_HISTORY = notFound(
  "this node keeps no history of receipts",
  'ask another node; its operator may have switched it off ("rpc.history" of the configuration)',
);
const RECENT_BLOCKS_MAX = 4;

/** The function calls `onFinal` with the transaction's height, before it waits for a certified state. */
export function createResultProofs(core: NodeCore) {
  const receiptsAt = createBlockReceipts(core);
  return async (
    { hash, waitMs = 0, fast, signal }: InputOf<typeof resultProofRoute> & { readonly signal: AbortSignal },
    source: ReceiptSource | undefined,
    onFinal?: (height: Height) => Promise<void>,
  ) => {
    if (source?.receipts === undefined) return failureResponse(NO_RECEIPTS);
    const { history, certified } = source.receipts;
    if (history === undefined) return failureResponse(NO_HISTORY);
    const status = await ask(core, "transaction", hash);
    if (status.status !== "final") return failureResponse(NOT_FINAL);
    await Promise.all([
      onFinal?.(status.height),
      waitMs > 0 ? source.waitForProof({ height: status.height, fast, waitMs, signal }) : undefined,
    ]);
    const stored = await receiptsAt(status.height);
    return proveReceipt(status, { history, stored, certified: certified({ fast }) });
  };
}

export const withHeader = (proof: Uint8Array, { header, certificate }: CertifiedState) => ({ proof, header, certificate });

/** CL31: the proofs of one block are asked for together, and finding its order of execution decodes every ciphertext's envelope. */
function createBlockReceipts(core: NodeCore) {
  const recent = new Map<Height, ReturnType<typeof read>>();
  async function read(height: Height) {
    const stored = await ask(core, "blockAt", height);
    if (stored?.operation === undefined) return undefined;
    // The receipt is found in the orders by identity, and a column makes a new object for each read.
    const operation = { ...stored.operation, receipts: stored.operation.receipts.slice() };
    return { operation, orders: executionOrdersOf(stored.block, operation, core.genesis) };
  }
  return async (height: Height): ReturnType<typeof read> => {
    const reading = recent.get(height) ?? read(height);
    recent.set(height, reading);
    for (const oldest of recent.keys()) if (recent.size > RECENT_BLOCKS_MAX) recent.delete(oldest);
    let block: Awaited<typeof reading>;
    try {
      block = await reading;
      return block;
    } finally {
      // It may be executed soon.
      if (block === undefined) recent.delete(height);
    }
  };
}

interface Proving {
  readonly history: NonNullable<Receipts["history"]>;
  readonly stored: Awaited<ReturnType<ReturnType<typeof createBlockReceipts>>>;
  readonly certified: CertifiedState | undefined;
}

async function proveReceipt(status: { readonly height: Height; readonly index: number }, { history, stored, certified }: Proving) {
  if (stored === undefined) return failureResponse(NOT_FINAL);
  if (certified === undefined || certified.frozen.height < status.height) return failureResponse(NOT_YET);
  const { operation, orders } = stored;
  const receipt = receiptAt(operation, status.index);
  if (receipt === undefined || orders[0]?.includes(receipt) !== true)
    return failureResponse(notFound("the ledger does not execute messages of the protocol", "its block proves that it is final"));
  const { historySiblings: stateSiblings, height } = certified.frozen;
  const proof = await history.proveReceipt({ height: status.height, receipt, orders }, height + 1);
  if (proof !== undefined) return withHeader(receiptProofCodec.encode({ ...proof, stateSiblings }), certified);
  return failureResponse(notFound("this node cannot prove receipts of that height", `it can from height ${await history.first} on`));
}
