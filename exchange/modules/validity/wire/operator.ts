/** ZK11: the one request from a wallet to a rollup's operator, and its response. Both carry secrets, and no node ever sees them. */

import { type Infer, t } from "../../../../types/schema/index.ts";
import { SIGNATURE_BYTES } from "./batch.ts";
import { SHAPES } from "./shapes.ts";

export const OPERATOR_PATH = "/v1/sheets";
export const REQUEST_BYTES_MAX = 16 * 1_024;
/** In one transfer batch. A withdrawal is one too. */
export const PAYMENTS_MAX = 40;
/** The transfer batches of one account that wait, and those that an operator keeps in all. */
export const [PENDING_MAX, KEPT_MAX] = [8, 24];
/** An operator starts no proof with a transfer batch that expires sooner. */
export const EXPIRY_MARGIN_MS = 60_000;

/** `payments` are random ids, one for each call that has added to the transfer batch. Their hash is its salt. */
export const transferBatchSchema = t.object({
  previous: t.hash,
  expiresAtMs: t.u64,
  withdrawal: t.u128,
  payments: t.list(t.hash, PAYMENTS_MAX),
  transfers: t.list(t.object({ payee: t.u16, amount: t.u128 }), SHAPES.full.transfers),
  signature: t.hex(SIGNATURE_BYTES),
});

/** Without a transfer batch it registers the view key `key`, and asks whether `payees` can be paid. In version 1 that key authenticates
 *  it. */
export const requestSchema = t.object({
  rollup: t.u32,
  id: t.u16,
  key: t.hash,
  payees: t.list(t.u16, SHAPES.full.transfers),
  sheet: t.optional(transferBatchSchema),
  /** ZK22: accounts of the chain whose ids the wallet asks for. */
  owners: t.optional(t.list(t.account, SHAPES.full.transfers)),
  /** ZK23, from version 2 on. `challenge` is the operator's, and `nonce` is random. */
  challenge: t.optional(t.hash),
  nonce: t.optional(t.hash),
  signature: t.optional(t.hex(SIGNATURE_BYTES)),
});

export const REFUSALS = {
  badRequest: "The operator cannot read the request, or runs another rollup.",
  wrongKey: "The operator finds no account with this view key.",
  exiting: "The account is leaving the rollup. Finish with: sealstone private exit",
  payeeUnknown: "A payee is leaving, or has not shown the operator its view key. Its owner does that with: sealstone private deposit 0",
  badSheet:
    "The sheet is not signed, does not fit the rollup, or expires too soon. Check this machine's clock. " +
    "After a change of keys during a proof, leave with: sealstone private exit",
  conflict: "The sheet does not continue the account's sheets.",
  insufficientFunds: "The private balance does not cover this and the sheets that wait.",
  queueFull: `${PENDING_MAX} sheets of the account wait already. Try again when one is settled.`,
  busy: "The operator is overloaded, or cannot read the chain. Try again later.",
  notSigned: "The request is not signed by the account's owner.",
  staleChallenge: "The operator has seen this request before, or its challenge has expired. Try again.",
} as const;

export type Refusal = keyof typeof REFUSALS;

/** `sheets` are the account's last ones, settled or not, the oldest first. `ids` are those of the request's `owners`, or 0. */
export const responseSchema = t.object({
  result: t.literal<"ok" | Refusal>("ok", ...(Object.keys(REFUSALS) as Refusal[])),
  sheets: t.list(transferBatchSchema, KEPT_MAX),
  ids: t.optional(t.list(t.u16, SHAPES.full.transfers)),
  challenge: t.optional(t.hash),
});

export type TransferBatch = Infer<typeof transferBatchSchema>;
export type OperatorRequest = Infer<typeof requestSchema>;
export type OperatorResponse = Infer<typeof responseSchema>;
