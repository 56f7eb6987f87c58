/** Bundles: open transactions that execute in order and atomically, for a tip to the builder that includes them. Only that builder sees
 *  them until their block is final (CL7 of SPEC.md), and they are signed for this group alone if the chain supports that (CL8). This file
 *  computes a bundle's id as the builder does and rejects what no builder would accept. Only the builder's simulation shows whether it
 *  will execute. */

import "./codecs.ts";

import { bundleIdOf } from "../crypto/bundle_id.ts";
import { groupHashOf } from "../crypto/group.ts";
import { bundleMessageBytes } from "../types/blocks/bid.ts";
import type { AccountId, BundleId, GroupHash, Height } from "../types/ids.ts";
import { BUNDLE_TRANSACTIONS_MAX, TRANSACTION_OPERATIONS_MAX } from "../types/limits.ts";
import { bindsGroups, type ProtocolRules } from "../types/protocol_rules.ts";
import { messageBytesOf, SEALED_SIZE_CLASS_MAX } from "../types/sealing/envelope.ts";
import {
  type Operation,
  signedTransactionCodec,
  type TransactionPayload,
  transactionPayloadCodec,
} from "../types/transactions/transaction.ts";
import { rulesObserved } from "./chain_rules.ts";
import { type PreparedTransaction, signedForGroup, type TransactionTerms } from "./open.ts";
import { findOperationsError, isUnsigned, transfer } from "./operations.ts";

export interface BundleContents {
  /** At least one, from any senders, with each sender's in nonce order. Let them expire at `to`: anybody who obtains a transaction that
   *  is not signed for the group can submit it alone. */
  readonly transactions: readonly PreparedTransaction[];
  /** The inclusive range of heights at which the bundle may be included. The lowest height is 1. */
  readonly from: Height;
  readonly to: Height;
  /** The minimum that the builder's fee recipient receives, fees and transfers together, in the smallest unit of the fee asset. A bundle
   *  that pays less is left out. */
  readonly tip: bigint;
}

/** A bundle that is ready to be submitted. Submitting it again is safe: its id and its nonces let it execute only once. */
export interface PreparedBundle extends BundleContents {
  readonly id: BundleId;
  /** The last height at which the whole bundle can be ordered: `to`, or the earliest expiry of its transactions. */
  readonly lastHeight: Height;
}

/** empty: no transactions. tooManyTransactions: above the protocol's limit; a builder's may be lower. oversize: does not fit the largest
 *  sealed bundle. notOpen: a transaction is sealed or malformed. nonceOrder: a sender's nonces do not ascend. tipOutOfRange: negative, or
 *  not below 2^128. heightOutOfRange: not a height, or 0. rangeEmpty: the last height, or an expiry, is below the first height. */
export type BundleFlaw =
  "empty" | "tooManyTransactions" | "oversize" | "notOpen" | "nonceOrder" | "tipOutOfRange" | "heightOutOfRange" | "rangeEmpty";

/** `position` is the index of the offending transaction, or undefined if the reason concerns the whole bundle. */
export type PrepareBundleResult =
  | { readonly ok: true; readonly bundle: PreparedBundle }
  | { readonly ok: false; readonly reason: BundleFlaw; readonly position: number | undefined };

/** Prepares signed transactions as a bundle for a builder (CL8). Transactions that `signOpen` signed without a group are signed again for
 *  this group, so take their hashes from the result. `rules` is the chain's protocol version. It defaults to the newest that a node has
 *  reported to this program, or 2. */
export function prepareBundle(given: BundleContents & { readonly rules?: ProtocolRules | undefined }): PrepareBundleResult {
  const { from, to, tip } = given;
  const error = findError(given);
  if (error !== undefined) return { ok: false, reason: error, position: undefined };
  const transactions = signedTogether(given);
  const lastNonces = new Map<AccountId, number>();
  let lastHeight = to;
  for (const [position, { bytes }] of transactions.entries()) {
    const payload = payloadOf(bytes);
    if (payload === undefined) return { ok: false, reason: "notOpen", position };
    const { sender, nonce, expiryHeight } = payload;
    if (nonce <= (lastNonces.get(sender) ?? -1)) return { ok: false, reason: "nonceOrder", position };
    if (expiryHeight < from) return { ok: false, reason: "rangeEmpty", position };
    lastNonces.set(sender, nonce);
    if (expiryHeight < lastHeight) lastHeight = expiryHeight;
  }
  const id = bundleIdOf({ from, to, tip, hashes: transactions.map(({ hash }) => hash) });
  return { ok: true, bundle: { id, transactions, from, to, tip, lastHeight } };
}

/** The hash that identifies these transactions, in this order, as a group. Parties with separate keys agree on the terms of all
 *  transactions, each signs its own with `signOpen({ …, group })`, and one of them prepares the bundle. Undefined if the list is empty,
 *  or an operation or a number is out of range. */
export function groupOf(members: readonly TransactionTerms[]): GroupHash | undefined {
  const isEncodable = members.every(({ operations, nonce, expiryHeight, feeMax }) => {
    const isInRange = isUnsigned(nonce, 53) && isUnsigned(expiryHeight, 53) && feeMax >= 0n && feeMax < 2n ** 64n;
    return isInRange && findOperationsError(operations, TRANSACTION_OPERATIONS_MAX) === undefined;
  });
  return members.length === 0 || !isEncodable ? undefined : groupHashOf(members.map((terms) => transactionPayloadCodec.encode(terms)));
}

function signedTogether({ transactions, rules }: Parameters<typeof prepareBundle>[0]): readonly PreparedTransaction[] {
  const payloads = transactions.map(({ bytes }) => payloadOf(bytes));
  const [first] = payloads;
  if (first === undefined || !bindsGroups(rules ?? rulesObserved(first.chainId))) return [...transactions];
  if (!payloads.every((payload) => payload !== undefined)) return [...transactions];
  const group = groupHashOf(payloads.map((payload) => transactionPayloadCodec.encode(payload)));
  return transactions.map((transaction) => signedForGroup(transaction, group));
}

/** The operation that tips a builder: a transfer to its fee recipient. Inside a bundle it is paid only if the whole bundle executes. The
 *  builder gets the fees as well, so the bundle may declare `amount` as its tip. */
export function tipTransfer(given: {
  readonly builder: { readonly feeRecipient: AccountId };
  readonly parameters: { readonly feeAsset: number };
  readonly amount: bigint;
}): Operation {
  const { builder, parameters, amount } = given;
  return transfer({ to: builder.feeRecipient, asset: parameters.feeAsset, amount });
}

function findError({ transactions, from, to, tip }: BundleContents): BundleFlaw | undefined {
  if (transactions.length === 0) return "empty";
  if (transactions.length > BUNDLE_TRANSACTIONS_MAX) return "tooManyTransactions";
  if (tip < 0n || tip >= 2n ** 128n) return "tipOutOfRange";
  if (!isUnsigned(from, 53) || !isUnsigned(to, 53) || from === 0) return "heightOutOfRange";
  if (to < from) return "rangeEmpty";
  const messageBytes = bundleMessageBytes([transactions.map(({ bytes }) => bytes)]);
  return messageBytes > messageBytesOf(SEALED_SIZE_CLASS_MAX) ? "oversize" : undefined;
}

function payloadOf(bytes: Uint8Array): TransactionPayload | undefined {
  const decoded = signedTransactionCodec.decode(bytes);
  return decoded.ok ? decoded.value.payload : undefined;
}
