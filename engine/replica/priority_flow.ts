/** Priority transactions in the replica (FE6, FE7): which ones have priority at our state, and which of them a block or a bid must hold. */

import type { ParsedTransaction } from "../../types/application.ts";
import { toHex } from "../../types/bytes.ts";
import type { Height, TransactionHash } from "../../types/ids.ts";
import type { HashedTransactions } from "../../types/transactions/batch.ts";
import { createPlainFields } from "../../types/transactions/plain.ts";
import { PRIORITY_BATCH_MAX, type PriorityCapacity, type PriorityClaim } from "../../types/transactions/priority.ts";
import { NO_ROW } from "../mempool/batch_rows.ts";
import type { PriorityEntry } from "../mempool/priority_pool.ts";
import { POOL_REFUSALS } from "../mempool/refusals.ts";
import type { Context } from "./context.ts";

/** FE6: builders have had this long to learn of a priority transaction of our clients, so their bids must hold it. */
export const PRIORITY_BID_AGE_MS = 200;
const SENDER_BYTES = 32;

export function claimsOf({ plain }: Pick<Context, "plain">, bytes: Uint8Array): readonly PriorityClaim[] | undefined {
  return plain.priorityClaims?.(bytes, 0, bytes.length);
}

/** Whether a peer's transactions are few and one of them has priority. Not all need it, since the peer may be at another height. */
export function isPriorityBatch(context: Pick<Context, "plain">, transactions: readonly Uint8Array[]): boolean {
  return transactions.length <= PRIORITY_BATCH_MAX && transactions.some((bytes) => claimsOf(context, bytes) !== undefined);
}

/** FE6: the positions of a peer's batch that wait in the open pool, where their author's other batches cannot evict them. One that is behind
 *  a row of its sender becomes a row too, since the open pool's part of a block could come first. */
export function priorityPositionsOf(
  context: Pick<Context, "plain" | "pool" | "batches">,
  { transactions, hashes }: HashedTransactions,
): ReadonlySet<number> | undefined {
  const { plain, pool, batches } = context;
  if (plain.priorityClaims === undefined || transactions.length > PRIORITY_BATCH_MAX) return undefined;
  // A peer can repeat what waits here for free, so no module is asked about that.
  const isWaiting = (position: number): boolean =>
    batches.rows.rowAt(hashes, position) !== NO_ROW || (pool.count > 0 && pool.has(hashes.at(position) as TransactionHash));
  const hasClaims = transactions.map((bytes, position) => !isWaiting(position) && claimsOf(context, bytes) !== undefined);
  if (!hasClaims.includes(true)) return undefined;
  const positions = new Set<number>();
  const withRows = new Set<string>();
  const fields = createPlainFields();
  for (const [position, bytes] of transactions.entries()) {
    if (isWaiting(position) || !plain.read(bytes, 0, bytes.length, fields)) continue;
    const sender = toHex(bytes.subarray(fields.senderAt, fields.senderAt + SENDER_BYTES));
    const isBehind = withRows.has(sender) || [...(batches.rows.noncesOf(sender) ?? [])].some((nonce) => nonce < fields.nonce);
    if (isBehind || hasClaims[position] !== true) withRows.add(sender);
    else positions.add(position);
  }
  return positions;
}

/** FE7: undefined unless a client's transaction would be admitted with priority now, given a valid signature. */
export function priorityCapacityFor(context: Context, transaction: ParsedTransaction): PriorityCapacity | undefined {
  const { urgent, pool, batches } = context;
  const claims = claimsOf(context, transaction.bytes);
  if (claims === undefined || batches.hasNonce(transaction)) return undefined;
  const refusal = urgent.asEntering(transaction, () => pool.refusalOf(transaction));
  // A full pool makes room for it (M5).
  return refusal === undefined || refusal === POOL_REFUSALS.poolFull ? urgent.roomFor(transaction, claims, "self") : undefined;
}

export interface PriorityBlock {
  readonly height: Height;
  readonly countMax: number;
  readonly bytesMax: number;
  readonly isCarried: (hash: TransactionHash) => boolean;
}

export function selectPriority(context: Context, { height, countMax, bytesMax, isCarried }: PriorityBlock): readonly PriorityEntry[] {
  const { urgent, application } = context;
  const gasOf = urgent.count === 0 ? undefined : application.query("gasCounter");
  return urgent.select({ countMax, bytesMax, gasOf, isExcluded: ({ hash, expiryHeight }) => expiryHeight < height || isCarried(hash) });
}

/** FE6: what a bid may not leave out. Other parts do not count, since a peer could keep a transaction from the builders. */
export function overduePriority(context: Context, block: Pick<PriorityBlock, "height" | "isCarried">): readonly TransactionHash[] {
  const { config, nowMs } = context;
  return selectPriority(context, { ...block, countMax: config.blockTransactionsMax, bytesMax: config.blockBytesMax })
    .filter(({ part, sinceMs }) => part === "self" && nowMs - sinceMs >= PRIORITY_BID_AGE_MS)
    .map(({ transaction }) => transaction.hash);
}
