/** Converts a submitted transaction into what the model validates and executes, and classifies transactions that no client submitted. */

import { type Refusal, TRANSACTION_KINDS } from "../../types/application.ts";
import { toHex } from "../../types/bytes.ts";
import { TRANSACTION_BYTES_MAX } from "../../types/limits.ts";
import { FREE_NONCE_MIN } from "../../types/sealing/key_holder.ts";
import { keygenSigningBytes, signedKeygenMessageCodec } from "../../types/sealing/keygen.ts";
import { TRANSACTION_CODES } from "../../types/transactions/result_codes.ts";
import { signedTransactionCodec, signingMessageOf, type TransactionPayload } from "../../types/transactions/transaction.ts";
import type { CheckedCluster } from "../checks/checker.ts";
import type { ReadEnvelope } from "./envelope_bytes.ts";
import type { ModelSealed } from "./ledger_model_records.ts";
import type { Submitted } from "./responses.ts";

/** The part of a submission that the model validates. */
export const checkedOf = ({ payload, envelope }: Submitted): TransactionPayload | { readonly envelope: ReadEnvelope } | undefined =>
  payload ?? (envelope === undefined ? undefined : { envelope });

/** What a client sealed, as the model executes it. */
export function sealedOf({ envelope, truth }: Submitted): ModelSealed | undefined {
  return envelope !== undefined && truth?.type === "content" ? { envelope, content: truth.content } : undefined;
}

const TRANSACTION_CODE_NAMES: ReadonlySet<string> = new Set(Object.keys(TRANSACTION_CODES));

/** True if the refusal names a result code other than the model's. A temporary refusal because the sender's other pooled transactions
 *  reserve its money is not wrong. Nor is "expired" for a transaction that is: the pool checks that before the ledger's rules (M3). */
export function isWrongRefusal(
  { code, canRetry }: Refusal,
  { verdict, isExpired }: { readonly verdict: string; readonly isExpired: boolean },
): boolean {
  if (code === "expired" && isExpired) return false;
  if (code === "notMember") return verdict === "ok";
  const isPromised = code === "insufficientForFee" && canRetry;
  return TRANSACTION_CODE_NAMES.has(code) && code !== verdict && !isPromised;
}

/** True for what validators send by themselves, and no client submits. */
export const isProtocolMessage = (cluster: CheckedCluster, bytes: Uint8Array, { hasChangingSets }: { hasChangingSets: boolean }): boolean =>
  (hasChangingSets ? isOfChangingSets(bytes) : isKeygenMessage(cluster, bytes)) || isFreeOfValidator(cluster, bytes);

/** The checkers validate the DKG. Here a DKG message only needs a validator's signature, so that nobody else can fill blocks with them. */
function isKeygenMessage({ domain, ed25519PublicKeys, verifyEd25519 }: CheckedCluster, bytes: Uint8Array): boolean {
  if (bytes[0] !== TRANSACTION_KINDS.keygen) return false;
  const decoded = signedKeygenMessageCodec.decode(bytes);
  if (!decoded.ok) return false;
  const { message, signature } = decoded.value;
  const publicKey = ed25519PublicKeys[message.validator];
  return publicKey !== undefined && verifyEd25519(publicKey, keygenSigningBytes(domain, message), signature);
}

/** MK41: true for an open transaction that a validator has signed with a free nonce. Whether it is free is the ledger's to say. */
function isFreeOfValidator({ ed25519PublicKeys, verifyEd25519 }: CheckedCluster, bytes: Uint8Array): boolean {
  const decoded = signedTransactionCodec.decode(bytes);
  if (!decoded.ok || decoded.value.payload.nonce < FREE_NONCE_MIN) return false;
  const { payload, signature } = decoded.value;
  const publicKey = ed25519PublicKeys.find((key) => toHex(key) === payload.sender);
  return publicKey !== undefined && verifyEd25519(publicKey, signingMessageOf(payload), signature);
}

/** True for the fee-less messages of a chain with changing validator sets: readiness proofs (E2), reports (E21) and key handovers (E17). */
function isOfChangingSets([kind]: Uint8Array): boolean {
  const { readinessProof, report, keygen, handover } = TRANSACTION_KINDS;
  return [readinessProof, report, keygen, handover].some((free) => free === kind);
}

/** Says why a transaction must not be in a final block, whatever its effect. */
export function findFinalError(
  known: Submitted | undefined,
  bytes: Uint8Array,
  { isLedger }: { readonly isLedger: boolean },
): string | undefined {
  if (known !== undefined && !known.isSigned) return "whose signature is not the sender's";
  if (known?.truth?.type === "refused") return `a flawed envelope that has to be refused with ${known.truth.codes.join(" or ")}`;
  if (known?.envelope !== undefined && known.truth === undefined) return "which no client sealed";
  if (known !== undefined) return undefined;
  if (isLedger) return "which is no well-formed transaction that a client submitted";
  return bytes.length === 0 || bytes.length > TRANSACTION_BYTES_MAX ? `which has ${bytes.length} bytes` : undefined;
}
