/** Priority transactions in the replica (FE6, FE7): which ones have priority at our state, and which of them a block or a bid must hold. */

import type { ParsedTransaction } from "../../types/application.ts";
import type { Height, TransactionHash } from "../../types/ids.ts";
import type { PriorityCapacity, PriorityClaim } from "../../types/transactions/priority.ts";
import type { Row } from "../mempool/batch_rows.ts";
import type { PriorityEntry } from "../mempool/priority_pool.ts";
import { POOL_REFUSALS } from "../mempool/refusals.ts";
import type { Context } from "./context.ts";

/** FE6: builders have had this long to learn of a priority transaction that we published, so their bids must hold it. */
export const PRIORITY_BID_AGE_MS = 200;
/** One priority batch for each block that we propose. The oldest go first, so none is passed over for good. */
const LEFT_OUT_MAX = 64;

export const claimsOf = ({ prechecks }: Pick<Context, "prechecks">, transaction: ParsedTransaction): readonly PriorityClaim[] | undefined =>
  prechecks.find(transaction)?.claims;

/** For a caller that has not waited for a precheck. Only a ledger on this thread replies in time. */
export function precheckIfNew({ prechecks }: Context, transaction: ParsedTransaction): void {
  if (!prechecks.hasOwn(transaction)) prechecks.fetch([transaction], { claims: "unverified", source: "unverified" });
}

/** FE6: the held rows of a peer's batch that wait in the open pool, where their author's other batches cannot evict them. One that is behind
 *  a row of its sender stays a row, since the open pool's part of a block could come first. */
export function priorityRowsOf({ batches: { rows } }: Context, held: readonly Row[], hasClaims: readonly boolean[]): ReadonlySet<Row> {
  const urgent = new Set<Row>();
  if (!hasClaims.includes(true)) return urgent;
  const withRows = new Set<string>();
  for (const [position, row] of held.entries()) {
    const sender = rows.senderOf(row);
    let isBehind = withRows.has(sender);
    if (hasClaims[position] === true) for (const nonce of rows.noncesOf(sender) ?? []) isBehind ||= nonce < rows.nonceOf(row);
    if (isBehind || hasClaims[position] !== true) withRows.add(sender);
    else urgent.add(row);
  }
  return urgent;
}

/** FE7: undefined unless a client's transaction would be admitted with priority now, given a valid signature. */
export function priorityCapacityFor(context: Context, transaction: ParsedTransaction): PriorityCapacity | undefined {
  const { urgent, pool, batches } = context;
  precheckIfNew(context, transaction);
  const claims = claimsOf(context, transaction);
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

type BuiltBlock = Pick<PriorityBlock, "height" | "isCarried">;

const selectForBid = (context: Context, block: BuiltBlock): readonly PriorityEntry[] =>
  selectPriority(context, { ...block, countMax: context.config.blockTransactionsMax, bytesMax: context.config.blockBytesMax });

const publishedMsOf = ({ part, sinceMs, republishedMs }: PriorityEntry): number | undefined => (part === "self" ? sinceMs : republishedMs);

/** FE6: what a bid may not leave out. Only what we have published counts, since a peer could keep a transaction from the builders. */
export function overduePriority(context: Context, block: BuiltBlock): readonly TransactionHash[] {
  const { nowMs } = context;
  return selectForBid(context, block)
    .filter((entry) => nowMs - (publishedMsOf(entry) ?? nowMs) >= PRIORITY_BID_AGE_MS)
    .map(({ transaction }) => transaction.hash);
}

/** Publishes the peers' priority transactions that the chosen bid leaves out, so that later bids must hold them. Otherwise a builder could
 *  censor the clients of full nodes, which never propose (FE6). */
export function republishLeftOut(context: Context, block: BuiltBlock, tail: readonly ParsedTransaction[]): void {
  const { urgent, outbox, nowMs } = context;
  const old = selectForBid(context, block).filter(
    (entry) => publishedMsOf(entry) === undefined && nowMs - entry.sinceMs >= PRIORITY_BID_AGE_MS,
  );
  if (old.length === 0) return;
  const included = new Set(tail.map(({ hash }) => hash));
  const leftOut = old.filter(({ transaction }) => !included.has(transaction.hash)).slice(0, LEFT_OUT_MAX);
  if (leftOut.length === 0) return;
  for (const { transaction } of leftOut) urgent.noteRepublished(transaction.hash, nowMs);
  outbox.effects.push({ type: "gossipTransactions", transactions: leftOut.map(({ transaction }) => transaction.bytes), isPriority: true });
}
