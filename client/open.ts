/** Open transactions, which anybody can read as soon as they are sent. seal.ts encrypts transactions until their position is final. */

import "./codecs.ts";

import { hashTransaction } from "../crypto/hashes.ts";
import { fromHex } from "../types/bytes.ts";
import { type AccountId, type ChainId, type GroupHash, Height, type TransactionHash } from "../types/ids.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../types/limits.ts";
import { buildTransaction, type Operation } from "../types/transactions/transaction.ts";
import type { Account } from "./keys.ts";
import { noteSigned } from "./nonces.ts";
import { encodeSigned } from "./open_encoding.ts";
import { findOperationsError, isUnsigned, type OperationFlaw } from "./operations.ts";

/** A transaction that is ready to be submitted. Sending the same bytes again is safe: the nonce lets them execute only once. */
export interface PreparedTransaction {
  readonly hash: TransactionHash;
  readonly bytes: Uint8Array;
}

/** The fields of a transaction without its signature. */
export interface TransactionTerms {
  readonly sender: AccountId;
  readonly chainId: ChainId;
  readonly nonce: number;
  readonly expiryHeight: Height;
  /** The maximum fee. The chain charges only what is due. */
  readonly feeMax: bigint;
  readonly operations: readonly Operation[];
}

export type PrepareResult<Reason extends string> =
  | { readonly ok: true; readonly transaction: PreparedTransaction }
  | {
      readonly ok: false;
      readonly reason: Reason;
      /** With expiryOutOfRange: the inclusive range of expiry heights that the chain accepts now. Without `to` there is no upper limit. */
      readonly range?: HeightRange | undefined;
    };

export interface HeightRange {
  readonly from: Height;
  readonly to: Height | undefined;
}

/** Undefined if the expiry is in range or the chain's height is unknown. */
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

/** Signs operations as an open transaction, which is not encrypted. */
export function signOpen(given: {
  readonly account: Account;
  readonly chainId: ChainId;
  readonly nonce: number;
  readonly expiryHeight: Height;
  /** The maximum fee. The chain charges only what is due. */
  readonly feeMax: bigint;
  readonly operations: readonly Operation[];
  /** The chain's final height, from a node's status. With it, an expiry height that has passed is rejected locally. */
  readonly finalHeight?: Height | undefined;
  /** The only group in which the transaction may execute, from `groupOf` in bundles.ts. Without it the transaction is valid anywhere, and
   *  `prepareBundle` signs it again for its group. */
  readonly group?: GroupHash | undefined;
}): PrepareResult<OperationFlaw | "fieldOutOfRange" | "expiryOutOfRange"> {
  const { account, chainId, nonce, expiryHeight, feeMax, operations, group } = given;
  const error = findOperationsError(operations, TRANSACTION_OPERATIONS_MAX);
  if (error !== undefined) return { ok: false, reason: error };
  const isFeeInRange = feeMax >= 0n && feeMax < 2n ** 64n;
  if (!isFeeInRange || !isUnsigned(nonce, 53) || !isUnsigned(expiryHeight, 53)) return { ok: false, reason: "fieldOutOfRange" };
  const late = expiryError(expiryHeight, { finalHeight: given.finalHeight, aheadMax: undefined });
  if (late !== undefined) return late;
  const payload = { chainId, sender: account.signingKey ?? account.id, nonce, expiryHeight, feeMax, operations };
  noteSigned(account.id, nonce);
  const signFor = (named: GroupHash | undefined): PreparedTransaction => {
    const bytes =
      named === undefined ? encodeSigned(payload, account.sign) : buildTransaction({ payload, sign: account.sign, group: fromHex(named) });
    return { hash: hashTransaction(bytes), bytes };
  };
  const transaction = signFor(group);
  if (group === undefined) signers.set(transaction, signFor);
  return { ok: true, transaction };
}

/** The function that signs a transaction again for a group. It is kept outside the transaction, so that the transaction can be copied and
 *  sent. */
const signers = new WeakMap<PreparedTransaction, (group: GroupHash) => PreparedTransaction>();

/** The transaction signed for this group alone, if this program signed it without a group. Otherwise it is returned unchanged. */
export function signedForGroup(transaction: PreparedTransaction, group: GroupHash): PreparedTransaction {
  return signers.get(transaction)?.(group) ?? transaction;
}
