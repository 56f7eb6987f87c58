/** Chooses and orders the open transactions of a block's unencrypted part.
 *  K1 The unencrypted part keeps the pool's order, except that each sender's transactions are sorted by nonce within the positions that
 *  they occupy. K2 When space is short, those that pay most for their share of bytes and operations are taken, but never a sender's later
 *  transaction without its earlier ones. DKG messages pay nothing and come first, since there is no sealing key without them. */

import type { ParsedTransaction } from "../../types/application.ts";
import type { Height } from "../../types/ids.ts";
import { MEMBER_BLOCK_TRANSACTIONS_MAX } from "../../types/members/members.ts";
import { nonceKeyOf } from "./bundle.ts";
import { compareDensity, type Dense, tailCostOf } from "./density.ts";

export interface TailLimits {
  readonly transactionsMax: number;
  readonly bytesMax: number;
  readonly operationsMax: number;
  /** Limit on DKG messages. */
  readonly keygenMax: number;
  /** Limit on the transactions considered. */
  readonly candidatesMax: number;
}

export interface PricedTransaction {
  readonly transaction: ParsedTransaction;
  /** The builder's gain, in the smallest unit of the fee asset; may be negative. */
  readonly gain: bigint;
}

/** The transactions eligible for the unencrypted part: open, not expired, and each nonce once (K1). */
export function candidatesOf(
  transactions: readonly ParsedTransaction[],
  { height, limits }: { readonly height: Height; readonly limits: TailLimits },
): readonly ParsedTransaction[] {
  const candidates: ParsedTransaction[] = [];
  const nonces = new Set<string>();
  let keygenCount = 0;
  let memberCount = 0;
  for (const transaction of transactions) {
    if (candidates.length >= limits.candidatesMax) break;
    if (transaction.sealed !== undefined || transaction.expiryHeight < height) continue;
    if (transaction.keygen !== undefined && ++keygenCount > limits.keygenMax) continue;
    if (transaction.changesCandidates && ++memberCount > MEMBER_BLOCK_TRANSACTIONS_MAX) continue;
    const key = transaction.keygen === undefined ? nonceKeyOf(transaction) : transaction.hash;
    if (nonces.has(key)) continue;
    nonces.add(key);
    candidates.push(transaction);
  }
  return inNonceOrder(candidates);
}

/** K2: what fits, in the order given. */
export function chooseTail(candidates: readonly PricedTransaction[], limits: TailLimits): readonly PricedTransaction[] {
  const room = createRoom(limits);
  if (candidates.every(({ transaction }) => room.take(transaction))) return candidates;
  const taken = new Set<PricedTransaction>();
  const left = createRoom(limits);
  const senders = new Set<string>();
  for (const candidate of byDensity(candidates, limits)) {
    const { transaction } = candidate;
    const isChained = hasChain(transaction);
    if (isChained && senders.has(transaction.sender)) continue;
    if (left.take(transaction)) taken.add(candidate);
    else if (isChained) senders.add(transaction.sender);
  }
  return candidates.filter((candidate) => taken.has(candidate));
}

/** Is the transaction bound by its sender's nonce order? */
const hasChain = ({ sender, keygen }: ParsedTransaction): boolean => sender !== "" && keygen === undefined;

function createRoom(limits: TailLimits) {
  let [count, bytes, operations] = [0, 0, 0];
  return {
    /** Takes it if it fits. */
    take({ bytes: encoded, operationCount }: ParsedTransaction): boolean {
      const isFitting =
        count < limits.transactionsMax && bytes + encoded.length <= limits.bytesMax && operations + operationCount <= limits.operationsMax;
      if (!isFitting) return false;
      count++;
      bytes += encoded.length;
      operations += operationCount;
      return true;
    },
  };
}

/** Sorts DKG messages first, then by density. A transaction counts as the least dense of its sender's up to and including itself, so none
 *  overtakes an earlier one of its sender, and a cheap one holds back those after it. Ties keep the given order. */
function byDensity(candidates: readonly PricedTransaction[], limits: TailLimits): readonly PricedTransaction[] {
  const least = new Map<string, Dense>();
  const ranked = candidates.map((candidate, position) => {
    const { transaction, gain } = candidate;
    let rank: Dense = { gain, cost: tailCostOf(transaction, limits) };
    if (hasChain(transaction)) {
      const before = least.get(transaction.sender);
      if (before !== undefined && compareDensity(before, rank) > 0) rank = before;
      least.set(transaction.sender, rank);
    }
    return { candidate, rank, position, isFirst: transaction.keygen !== undefined };
  });
  ranked.sort((left, right) => {
    if (left.isFirst !== right.isFirst) return left.isFirst ? -1 : 1;
    return compareDensity(left.rank, right.rank) || left.position - right.position;
  });
  return ranked.map(({ candidate }) => candidate);
}

/** Sorts each sender's transactions by nonce within the positions that they occupy. */
function inNonceOrder(transactions: readonly ParsedTransaction[]): readonly ParsedTransaction[] {
  const bySender = new Map<string, ParsedTransaction[]>();
  for (const transaction of transactions) {
    if (!hasChain(transaction)) continue;
    const own = bySender.get(transaction.sender);
    if (own === undefined) bySender.set(transaction.sender, [transaction]);
    else own.push(transaction);
  }
  for (const own of bySender.values()) own.sort((left, right) => right.nonce - left.nonce);
  return transactions.map((transaction) =>
    hasChain(transaction) ? (bySender.get(transaction.sender)?.pop() ?? transaction) : transaction,
  );
}
