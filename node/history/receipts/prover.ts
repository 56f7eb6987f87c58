/** X60: computes the Merkle path of a receipt from the file of the receipt history. */

import { receiptPairs, rootOfPairs } from "../../../ledger/tables/merkle_list.ts";
import { wasmPairHasher } from "../../../ledger/tables/pair_hasher_wasm.ts";
import type { ReceiptFile, RecordedBlock } from "../../../storage/indexes/receipt_file.ts";
import type { TransactionReceipt } from "../../../types/application.ts";
import { bytesEqual } from "../../../types/bytes.ts";
import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import type { Height } from "../../../types/ids.ts";
import { RECEIPTS_DEPTH } from "../../../types/markets/root_limits.ts";
import type { ReceiptProof } from "../../../types/transactions/receipt_proof.ts";
import { siblingsOfEntry, siblingsOfPair, withRecentNodes } from "./entry_trees.ts";

type InHistory = Pick<ReceiptProof, "height" | "historyCount" | "historySiblings">;

/** Both prove against a state whose history has `historyCount` entries, and return undefined if this node lacks heights. */
export interface ReceiptProver {
  readonly entryAt: (height: Height, historyCount: number) => { readonly block: RecordedBlock; readonly inHistory: InHistory } | undefined;
  /** `orders` has all receipts of that height in each order in which they may have been executed. */
  readonly proveReceipt: (
    given: { readonly height: Height; readonly receipt: TransactionReceipt; readonly orders: readonly (readonly TransactionReceipt[])[] },
    historyCount: number,
  ) => Omit<ReceiptProof, "stateSiblings"> | undefined;
}

const PATHS_MAX = 16;

const receiptsRootOf = (receipts: readonly TransactionReceipt[]): Uint8Array =>
  rootOfPairs(receiptPairs(receipts), { depth: RECEIPTS_DEPTH, hasher: wasmPairHasher });

export function createReceiptProver(file: ReceiptFile, blockAt: (height: Height) => RecordedBlock | undefined): ReceiptProver {
  // The senders of one block ask for their proofs together, under the same header.
  const paths = createBoundedMap<string, readonly Uint8Array[]>(PATHS_MAX);
  const entries = withRecentNodes(file);

  function entryAt(height: Height, historyCount: number) {
    const block = blockAt(height);
    const key = `${height}/${historyCount}`;
    const historySiblings = block && (paths.get(key) ?? siblingsOfEntry(entries, { height, count: historyCount }));
    if (historySiblings !== undefined) paths.set(key, historySiblings);
    return block && historySiblings && { block, inHistory: { height, historyCount, historySiblings } };
  }

  return {
    entryAt,
    proveReceipt({ height, receipt, orders }, historyCount) {
      const entry = entryAt(height, historyCount);
      const receipts = entry && orders.find((order) => bytesEqual(receiptsRootOf(order), entry.block.receiptsRoot));
      if (entry === undefined || receipts === undefined) return undefined;
      const index = receipts.indexOf(receipt);
      return {
        ...entry.inHistory,
        index,
        code: receipt.code,
        operationCodes: Uint8Array.from(receipt.operationCodes),
        receiptCount: receipts.length,
        eventsRoot: entry.block.eventsRoot,
        receiptSiblings: siblingsOfPair(receiptPairs(receipts), { index, depth: RECEIPTS_DEPTH }),
      };
    },
  };
}
