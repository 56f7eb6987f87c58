/** The positions of a block's receipts, as in `TransactionLocation.index`: first its own transactions in block order, then those of its
 *  bundle, so that the n-th of the bundle is at `transactionCount + n`. */

import type { OperationEntry } from "../../engine/replica/interface.ts";
import type { TransactionReceipt } from "../../types/application.ts";
import type { TransactionHash } from "../../types/ids.ts";

type Receipts = Pick<OperationEntry, "receipts" | "bundleReceipts">;

/** The receipt at a position that `locate` returned; undefined if there is none. */
export function receiptAt({ receipts, bundleReceipts }: Receipts, index: number): TransactionReceipt | undefined {
  return index < receipts.length ? receipts.at(index) : bundleReceipts[index - receipts.length];
}

/** All positions in order of precedence. A transaction that is in both the bundle and the tail ran in the bundle and was rejected in the
 *  tail, so the bundle's position wins. */
export function receiptPositions({
  receipts,
  bundleReceipts,
}: Receipts): readonly { readonly hash: TransactionHash; readonly index: number }[] {
  const ofBundle = bundleReceipts.map(({ hash }, position) => ({ hash, index: receipts.length + position }));
  return [...ofBundle, ...receipts.map(({ hash }, index) => ({ hash, index }))];
}
