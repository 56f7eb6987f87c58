/** An ingress with a parser, workers and a machine that the test plays. */

import type { ReplicaInput } from "../../../engine/replica/interface.ts";
import { type CheckOutcome, INVALID, isSealCheck, VALID, type WorkerCheck } from "../../../node/ingress/signature_ring.ts";
import { createTransactionIngress, type TransactionIngressOptions } from "../../../node/ingress/transaction_ingress.ts";
import type { ParseResult } from "../../../types/application.ts";
import { Height, type TransactionHash } from "../../../types/ids.ts";
import type { SealedEnvelope } from "../../../types/sealing/envelope.ts";
import type { KeyId } from "../../../types/sealing/sealing.ts";
import type { PeerKey, Sender } from "../../../types/sender.ts";

export const peer: Sender = { type: "relay", peer: "p" as PeerKey };
export const KEY = "key" as KeyId;
export const hashOf = (byte: number) => byte.toString(16).padStart(64, "0") as TransactionHash;
export const bytesOf = (...bytes: number[]) => bytes.map((byte) => Uint8Array.of(byte));

/** Byte 0 does not parse; bytes from 200 on have a bad signature. Bytes from 160 to 199 and from 230 on are sealed, odd ones badly. */
export function parse(bytes: Uint8Array): ParseResult {
  const [byte = 0] = bytes;
  if (byte === 0) return { ok: false, refusal: { code: "malformed", canRetry: false, advice: "encode it" } };
  const transaction = { hash: hashOf(byte), bytes, sender: "", nonce: 0, expiryHeight: Height.of(9), operationCount: 1 };
  const signature = { publicKey: bytes, message: bytes, signature: bytes };
  const isSealed = (byte >= 160 && byte < 200) || byte >= 230;
  if (!isSealed) return { ok: true, transaction, signature };
  const sealed = {} as SealedEnvelope;
  return { ok: true, transaction: { ...transaction, sealed }, signature, seal: { keyId: KEY, label: bytes, sealed: bytes } };
}

export function bench(change: Partial<TransactionIngressOptions> = {}) {
  const inputs: Extract<ReplicaInput, { type: "transactions" }>[] = [];
  const penalties: string[] = [];
  const accepted: string[] = [];
  const checked: number[] = [];
  const ingress = createTransactionIngress({
    parse,
    refusalOf: () => undefined,
    sealingKey: () => ({ publicKey: Uint8Array.of(7), secretShare: undefined }),
    finalHeight: () => Height.of(1),
    peerHeight: () => Height.of(1),
    workers: {
      verify(checks, done) {
        const validate = (check: WorkerCheck): CheckOutcome => {
          const [byte = 0] = isSealCheck(check) ? check.sealed : check.message;
          checked.push(isSealCheck(check) ? -byte : byte);
          const isValid = isSealCheck(check) ? byte % 2 === 0 : byte < 200;
          const [secret] = isSealCheck(check) ? (check.secretShare ?? []) : [];
          if (secret !== undefined && isValid) return { isValid, share: Uint8Array.of(secret, byte) };
          return isValid ? VALID : INVALID;
        };
        const results = checks.map(validate);
        queueMicrotask(() => done(results));
        return true;
      },
    },
    admissionControl: { admissionRequest: () => ({ enter: () => undefined }), leave: () => undefined },
    submissionOf: ({ sender }) => ({ client: sender, work: 1, offer: 1 }),
    isPending: () => false,
    isFinal: () => false,
    submit: (input) => {
      if (input.type === "transactions") inputs.push(input);
    },
    penalize: (_sender, reason) => penalties.push(reason),
    onAccepted: (hash) => accepted.push(hash),
    limits: { admissionsMax: 100, verifiedMax: 100, repeatedBytesMax: 100_000 },
    ...change,
  });
  const hashes = () => inputs.map(({ transactions }) => transactions.map(({ hash }) => hash));
  return { ingress, inputs, penalties, accepted, checked, hashes };
}

export const settle = () => new Promise<void>((resolve) => setImmediate(resolve));
