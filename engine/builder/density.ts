/** Gain per unit of block space, in exact integers, so that every machine packs the same way. */

import type { ParsedTransaction } from "../../types/application.ts";
import { BUNDLE_TRANSACTIONS_MAX } from "../../types/limits.ts";

export interface Dense {
  /** In the smallest unit of the fee asset; may be negative. */
  readonly gain: bigint;
  /** A positive integer; comparable among unencrypted transactions, and among groups. */
  readonly cost: number;
}

/** Sorts the higher gain per unit of cost first: negative if that is `left`. */
export function compareDensity(left: Dense, right: Dense): number {
  const difference = right.gain * BigInt(left.cost) - left.gain * BigInt(right.cost);
  return difference < 0n ? -1 : difference > 0n ? 1 : 0;
}

/** A transaction's share of whichever of the unencrypted part's three limits it uses most, on a common scale. Below 2^53 for limits up to
 *  those of a bid. */
export function tailCostOf(
  { bytes, operationCount }: ParsedTransaction,
  {
    transactionsMax,
    bytesMax,
    operationsMax,
  }: { readonly transactionsMax: number; readonly bytesMax: number; readonly operationsMax: number },
): number {
  return Math.max(bytesMax * operationsMax, bytes.length * transactionsMax * operationsMax, operationCount * transactionsMax * bytesMax);
}

/** The same for a bundle's limits: message bytes and transactions. */
export function groupCostOf(group: { readonly messageBytes: number; readonly transactionCount: number }, messageBytesMax: number): number {
  return Math.max(group.messageBytes * BUNDLE_TRANSACTIONS_MAX, group.transactionCount * messageBytesMax);
}
