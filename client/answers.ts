/** The SDK's view of a node's responses (CL4); types/rpc/ describes each field. A reader requires only the fields that the SDK cannot do without,
 *  so it also reads the responses of older nodes. */

import type { Refusal } from "../types/application.ts";
import type { AccountId, Height, TransactionHash } from "../types/ids.ts";
import { accountRoute, blockRoute, certificateRoute } from "../types/rpc/chain.ts";
import { keyPending, sealingRoute } from "../types/rpc/sealing.ts";
import { statusRoute } from "../types/rpc/status.ts";
import { finalTransaction, submitRoute, transactionRoute } from "../types/rpc/transactions.ts";
import { certifiedProof, LIST_MAX, refusal } from "../types/rpc/values.ts";
import { type Infer, select } from "../types/schema/index.ts";
import type { SealingKey } from "../types/sealing/sealing.ts";
import { integerOf, listOf, objectOf } from "./json.ts";

const accepted = select(submitRoute.response, ["hash"]);
const refused = select(refusal, ["code", "canRetry?", "advice?", "retryAfterMs?"]);
const pending = select(transactionRoute.response, ["status", "expiryHeight?"]);
const ordered = select(finalTransaction, ["height", "code?", "codeName?", "operationCodes?", "operationCodeNames?", "advice?"]);
const lanePosition = select(finalTransaction, ["lane", "position", "builder", "paid"]);
const generating = select(keyPending, ["status", "detail?"]);
const KEY = ["keyId", "threshold", "publicKey", "shareKeys"] as const;
const liveKey = select(sealingRoute.response, [...KEY, "suite", "activationHeight", "header", "certificate"]);
const PEER = ["isLinked?", { "status?": ["finalHeight"] }] as const;
const status = select(statusRoute.response, [
  "chainId",
  "finalHeight",
  "executedHeight",
  "isCatchingUp?",
  "hasDynamicFees?",
  "revision?",
  { "peers?": PEER },
]);
const certificate = select(certificateRoute.response, ["encodedHeader", { certificate: ["hex"] }]);
const block = select(blockRoute.response, ["transactions"]);
const BUILDER = ["bond", "feeRecipient", "unbondingHeight?"] as const;
const account = select(accountRoute.response, [
  "account",
  "asset",
  { "record?": ["available"] },
  "nonces?",
  "lease?",
  { "builder?": BUILDER },
]);

export type SubmitOutcome =
  | { readonly type: "accepted"; readonly hash: TransactionHash }
  | { readonly type: "refused"; readonly hash: TransactionHash | undefined; readonly refusal: Refusal };

/** The position of a transaction in its block. Nobody could read one in the sealed lane before that position was final. `paid` is what the
 *  builder paid the proposer for the whole block, in the smallest unit of the fee asset. */
export interface LanePlace extends Omit<Infer<typeof lanePosition>, "builder"> {
  /** Who built all of the block but its sealed lane; undefined: the proposer. */
  readonly builder: AccountId | undefined;
}

export interface ExecutedStatus
  extends LanePlace,
    Pick<Infer<typeof finalTransaction>, "height" | "code" | "codeName" | "operationCodes" | "operationCodeNames" | "advice"> {
  readonly type: "executed";
}

export type TransactionStatus =
  /** The node has never seen it, or no longer remembers. `dropped` says why it left the pool. A node that has pruned blocks reports
   *  `oldestHeight`, below which the transaction may be final. `executedHeight` is how far the node was, if it says so. */
  | {
      readonly type: "unknown";
      readonly executedHeight?: number | undefined;
      readonly dropped: Refusal | undefined;
      readonly oldestHeight?: number | undefined;
      /** The client has since sent it again, and a node may have accepted that. */
      readonly mayBeResent?: true;
    }
  /** `expiryHeight` is the last height at which it may be ordered, if the node reports that. */
  | { readonly type: "pending"; readonly expiryHeight?: Height | undefined }
  /** Its position is final. A sealed transaction may still be encrypted. */
  | { readonly type: "ordered"; readonly height: Height }
  | ExecutedStatus;

/** A sealing key with the encoded header that names it and that header's commit certificate. Trust it only after `verifyKeyProof`. */
export interface KeyProof extends Omit<Infer<typeof liveKey>, keyof SealingKey> {
  readonly key: SealingKey;
}

export type SealingAnswer = { readonly type: "live"; readonly proof: KeyProof } | { readonly type: "generating"; readonly detail: string };

/** A field is undefined if the node does not report it. */
export interface NodeStatus extends Omit<Infer<typeof status>, "peers"> {
  readonly isValidator: boolean | undefined;
  /** The peers with a direct link or, on a node without links, those that have reported their status; and their highest final height. */
  readonly peers: { readonly count: number; readonly finalHeightMax: Height } | undefined;
}

/** A proof with the encoded header that names its state root and that header's commit certificate. Trust it only after `verifyAccount`. */
export type CertifiedAccount = Infer<typeof certifiedProof>;
/** The encoded header and commit certificate of one final block. */
export type CertifiedBlock = Omit<CertifiedAccount, "proof">;
/** `unbondingHeight` is undefined unless the builder has unbonded. */
export type AccountBuilder = NonNullable<Infer<typeof account>["builder"]>;

/** An account as the node reports it, after the last block that it has executed. */
export interface AccountStatus extends Pick<Infer<typeof account>, "account" | "asset"> {
  /** Undefined: the account is not open in this asset. Negative for an issuer that has issued. */
  readonly available: bigint | undefined;
  /** `base` is the lowest nonce that may be unused. `used` has those above it that are used or pending; take the one after the last.
   *  Undefined unless `asset` is the fee asset. */
  readonly nonces: Infer<typeof account>["nonces"];
  /** "none": the account is no builder. Undefined: the node does not report it. */
  readonly builder: AccountBuilder | "none" | undefined;
  /** Of the id's account in the fee asset. Missing on a chain without rent. */
  readonly lease?: Infer<typeof account>["lease"];
  /** Some blocks older than the other fields. Missing in the first seconds after the node's start. */
  readonly certified?: CertifiedAccount | undefined;
}

export const acceptedOf = (json: unknown): TransactionHash | undefined => accepted.read(json)?.hash;
export const outcomesOf = (json: unknown): readonly SubmitOutcome[] | undefined => listOf(objectOf(json)?.results, outcomeOf, LIST_MAX);
export const transactionsOf = (json: unknown): readonly TransactionHash[] | undefined => block.read(json)?.transactions;
export const certifiedOf = certifiedProof.read;

export function transactionStatusOf(json: unknown): TransactionStatus | undefined {
  const { status: type, dropped, oldestHeight: pruned } = objectOf(json) ?? {};
  const oldestHeight = integerOf(pruned);
  if (type === "unknown") return { type, dropped: refusalFrom(dropped), ...(oldestHeight === undefined ? {} : { oldestHeight }) };
  if (type === "ordered" || type === "final" || type === "executed") return orderedStatusOf(json, type);
  const response = pending.read(json);
  if (response?.status !== "pending") return undefined;
  return response.expiryHeight === undefined ? { type: "pending" } : { type: "pending", expiryHeight: response.expiryHeight };
}

export function sealingOf(json: unknown): SealingAnswer | undefined {
  const progress = generating.read(json);
  if (progress !== undefined) return { type: "generating", detail: progress.detail ?? "" };
  const response = liveKey.read(json);
  if (response === undefined) return undefined;
  const { keyId, threshold, publicKey, shareKeys, ...proof } = response;
  return { type: "live", proof: { key: { keyId, threshold, publicKey, shareKeys }, ...proof } };
}

export function nodeStatusOf(json: unknown): NodeStatus | undefined {
  const response = status.read(json);
  const validator = objectOf(json)?.validator;
  // A full node, and a builder before it is registered, have no direct links.
  const hasLinks = response?.peers?.some(({ isLinked }) => isLinked === true);
  const counted = response?.peers?.filter((peer) => (hasLinks === true ? peer.isLinked === true : peer.status?.finalHeight !== undefined));
  const heights = counted?.map((peer) => peer.status?.finalHeight ?? 0);
  const peers = heights && {
    count: heights.length,
    finalHeightMax: heights.reduce((max: number, each) => Math.max(max, each), 0) as Height,
  };
  return response && { ...response, isValidator: validator === undefined ? undefined : validator !== null, peers };
}

export function certifiedBlockOf(json: unknown): CertifiedBlock | undefined {
  const response = certificate.read(json);
  return response && { header: response.encodedHeader, certificate: response.certificate.hex };
}

export function accountStatusOf(json: unknown): AccountStatus | undefined {
  const response = account.read(json);
  if (response === undefined) return undefined;
  const { record, lease, ...rest } = response;
  const builder = objectOf(json)?.builder === null ? "none" : response.builder;
  const certified = certifiedOf(json);
  return { ...rest, available: record?.available, builder, ...(lease && { lease }), ...(certified && { certified }) };
}

function outcomeOf(json: unknown): SubmitOutcome | undefined {
  const hash = acceptedOf(json);
  if (objectOf(json)?.status === "accepted") return hash && { type: "accepted", hash };
  const reason = refusalFrom(json);
  return reason && { type: "refused", hash, refusal: reason };
}

/** A response without a result code means that the transaction is ordered and not yet executed. */
function orderedStatusOf(json: unknown, reported: string): TransactionStatus | undefined {
  const response = ordered.read(json);
  if (response === undefined) return undefined;
  const { height, code, codeName = `code ${code}`, operationCodes = [], advice } = response;
  if (code === undefined) return reported === "executed" ? undefined : { type: "ordered", height };
  const position = lanePosition.read(json);
  // Only a builder's block has a bundle or a payment.
  if (position === undefined || (position.builder === null && (position.lane === "bundle" || position.paid > 0n))) return undefined;
  const operationCodeNames = operationCodes.map((each, index) => response.operationCodeNames?.[index] ?? `code ${each}`);
  const result = { code, codeName, operationCodes, operationCodeNames, ...(advice && { advice }) };
  return { type: "executed", height, ...result, ...position, builder: position.builder ?? undefined };
}

function refusalFrom(json: unknown): Refusal | undefined {
  const response = refused.read(json);
  if (response === undefined) return undefined;
  const { code, canRetry = false, advice = "", retryAfterMs } = response;
  return retryAfterMs === undefined ? { code, canRetry, advice } : { code, canRetry, advice, retryAfterMs };
}
