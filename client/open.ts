/** Open transactions: everybody reads them as soon as they are sent. For what must not be read before its place is final, see seal.ts. */

import "./codecs.ts";

import { hashTransaction } from "../crypto/hashes.ts";
import { fromHex } from "../types/bytes.ts";
import { type AccountId, type ChainId, type GroupHash, Height, type TransactionHash } from "../types/ids.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../types/limits.ts";
import { buildTransaction, type Operation } from "../types/transactions/transaction.ts";
import type { Account } from "./keys.ts";
import { noteSigned } from "./nonces.ts";
import { findOperationsError, isUnsigned, type OperationFlaw } from "./operations.ts";

/** Ready to be submitted. Sending the same bytes again is safe: the nonce lets them run once. */
export interface PreparedTransaction {
  readonly hash: TransactionHash;
  readonly bytes: Uint8Array;
}

/** What a sender says; everything but the signature. */
export interface TransactionTerms {
  readonly sender: AccountId;
  readonly chainId: ChainId;
  readonly nonce: number;
  readonly expiryHeight: Height;
  /** The most that is paid; the chain takes what it must. */
  readonly feeMax: bigint;
  readonly operations: readonly Operation[];
}

export type PrepareResult<Reason extends string> =
  | { readonly ok: true; readonly transaction: PreparedTransaction }
  | {
      readonly ok: false;
      readonly reason: Reason;
      /** Of expiryOutOfRange: the expiry heights that the chain takes now, both included; `to` undefined: any higher one. */
      readonly range?: HeightRange | undefined;
    };

export interface HeightRange {
  readonly from: Height;
  readonly to: Height | undefined;
}

/** Undefined: in range, or nobody said where the chain stands. */
export function expiryError(
  expiryHeight: Height,
  given: { readonly finalHeight: Height | undefined; readonly aheadMax: number | undefined },
): { readonly ok: false; readonly reason: "expiryOutOfRange"; readonly range: HeightRange } | undefined {
  const { finalHeight, aheadMax } = given;
  if (finalHeight === undefined) return undefined;
  const from = Height.next(finalHeight);
  const to = aheadMax === undefined ? undefined : Height.plus(from, aheadMax);
  if (expiryHeight >= from && (to === undefined || expiryHeight <= to)) return undefined;
  return { ok: false, reason: "expiryOutOfRange", range: { from, to } };
}

export function signOpen(given: {
  readonly account: Account;
  readonly chainId: ChainId;
  readonly nonce: number;
  readonly expiryHeight: Height;
  /** The most that is paid; the chain takes what it must. */
  readonly feeMax: bigint;
  readonly operations: readonly Operation[];
  /** Where the chain stands, as a node's status says: then an expiry height that has passed is refused here, before any node sees it. */
  readonly finalHeight?: Height | undefined;
  /** The only group in which it may run, by `groupOf` of bundles.ts; left out: it may run anywhere, and `prepareBundle` signs it again for its group. */
  readonly group?: GroupHash | undefined;
}): PrepareResult<OperationFlaw | "fieldOutOfRange" | "expiryOutOfRange"> {
  const { account, chainId, nonce, expiryHeight, feeMax, operations, group } = given;
  const flaw = findOperationsError(operations, TRANSACTION_OPERATIONS_MAX);
  if (flaw !== undefined) return { ok: false, reason: flaw };
  const isFeeInRange = feeMax >= 0n && feeMax < 2n ** 64n;
  if (!isFeeInRange || !isUnsigned(nonce, 53) || !isUnsigned(expiryHeight, 53)) return { ok: false, reason: "fieldOutOfRange" };
  const late = expiryError(expiryHeight, { finalHeight: given.finalHeight, aheadMax: undefined });
  if (late !== undefined) return late;
  const payload = { chainId, sender: account.id, nonce, expiryHeight, feeMax, operations };
  noteSigned(account.id, nonce);
  const signFor = (named: GroupHash | undefined): PreparedTransaction => {
    const bytes = buildTransaction({ payload, sign: account.sign, group: named === undefined ? undefined : fromHex(named) });
    return { hash: hashTransaction(bytes), bytes };
  };
  const transaction = signFor(group);
  if (group === undefined) signers.set(transaction, signFor);
  return { ok: true, transaction };
}

/** Who can sign a transaction again for a group: known as long as somebody holds it, and never part of it, so that it may be copied and sent. */
const signers = new WeakMap<PreparedTransaction, (group: GroupHash) => PreparedTransaction>();

/** The same transaction, signed for this group alone if it was signed here for any place; else as it is. */
export function signedForGroup(transaction: PreparedTransaction, group: GroupHash): PreparedTransaction {
  return signers.get(transaction)?.(group) ?? transaction;
}
