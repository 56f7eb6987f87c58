/** Sealed transactions: an encrypted mempool, against MEV and front-running. Encrypts a bundle of operations to the validators' threshold
 *  key and signs the envelope, so that it is ordered before anyone can read it. Rules CL1 to CL3 of SPEC.md apply; the caller must have
 *  verified the key. */

import "./codecs.ts";

import { hashTransaction, sha256 } from "../crypto/hashes.ts";
import { createSealingBackend } from "../crypto/sealing/backend.ts";
import { createSealer } from "../crypto/sealing/ciphertext.ts";
import { nobleGroup, nobleSealerGroup } from "../crypto/sealing/noble_group.ts";
import type { ChainId, Height } from "../types/ids.ts";
import { SEALED_EXPIRY_HEIGHTS_MAX, TRANSACTION_OPERATIONS_MAX } from "../types/limits.ts";
import { buildEnvelope, encodeContent, messageBytesOf, SEALED_OPERATIONS_MAX, SEALED_SIZE_CLASS_MAX } from "../types/sealing/envelope.ts";
import type { SealingBackend, SealingKey } from "../types/sealing/sealing.ts";
import type { Operation } from "../types/transactions/transaction.ts";
import type { Account } from "./keys.ts";
import { noteSigned } from "./nonces.ts";
import { expiryError, type PrepareResult } from "./open.ts";
import { findOperationsError, isUnsigned, type OperationFlaw } from "./operations.ts";
import { sodiumSealer } from "./runtime_sealer.ts";

/** `badKey`: the key is not a point of the suite's group. */
export type SealFlaw = OperationFlaw | "fieldOutOfRange" | "expiryOutOfRange" | "gasLimitOutOfRange" | "sizeClassOutOfRange" | "badKey";

/** The part of a suite that encryption needs. A whole suite satisfies it. */
export type Sealer = Pick<SealingBackend, "suite" | "seal" | "isPublicKey">;

export interface SealOptions {
  readonly account: Account;
  readonly chainId: ChainId;
  readonly key: Pick<SealingKey, "keyId" | "publicKey">;
  readonly nonce: number;
  readonly expiryHeight: Height;
  /** At least the number of operations. The whole limit is charged, whatever the content. */
  readonly gasLimit: number;
  /** Charged in full when the transaction is ordered. A higher fee has priority in a full lane. See `feeFor`. */
  readonly fee: number;
  readonly operations: readonly Operation[];
  /** The chain's final height, from a node's status. With it, an expiry height is rejected locally if it has passed or lies more than
   *  SEALED_EXPIRY_HEIGHTS_MAX above the next block. */
  readonly finalHeight?: Height | undefined;
  /** Pads the content to 256 << sizeClass bytes. Defaults to the smallest class that fits. */
  readonly sizeClass?: number | undefined;
  /** The key's suite. Defaults to TDH2-R255-FO on libsodium where it loads, and otherwise on @noble/curves (CL29). */
  readonly suite?: Sealer | undefined;
  /** 64 fresh random bytes (CL2), used as they are. By default they are generated here, and hedged with the account's secret (C5). */
  readonly randomness?: Uint8Array | undefined;
}

const RANDOMNESS_BYTES = 64;

/** Encrypts operations to the validators' sealing key, and signs the envelope. */
export function sealTransaction(options: SealOptions): PrepareResult<SealFlaw> {
  const error = findError(options);
  if (error !== undefined) return { ok: false, reason: error };
  const { account, chainId, key, nonce, expiryHeight, gasLimit, fee, finalHeight } = options;
  const outside = expiryError(expiryHeight, { finalHeight, aheadMax: SEALED_EXPIRY_HEIGHTS_MAX });
  if (outside !== undefined) return outside;
  const content = paddedContent(options);
  if (content === undefined) return { ok: false, reason: "sizeClassOutOfRange" };
  const suite = options.suite ?? sodiumSealer() ?? nobleSealer();
  if (!suite.isPublicKey(key.publicKey)) return { ok: false, reason: "badKey" };
  const bytes = buildEnvelope({
    fields: { chainId, keyId: key.keyId, sender: account.signingKey ?? account.id, nonce, gasLimit, fee, expiryHeight },
    content,
    suite,
    publicKey: key.publicKey,
    randomness: options.randomness ?? crypto.getRandomValues(new Uint8Array(RANDOMNESS_BYTES)),
    hedge: options.randomness ? undefined : account.hedge,
    sign: account.sign,
    sha256,
  });
  noteSigned(account.id, nonce);
  return { ok: true, transaction: { hash: hashTransaction(bytes), bytes } };
}

/** The minimum fee of a sealed transaction with this gas limit. */
export function feeFor(
  parameters: { readonly feePerTransaction: number; readonly feePerOperation: number },
  { gasLimit }: { readonly gasLimit: number },
): number {
  return parameters.feePerTransaction + parameters.feePerOperation * gasLimit;
}

let sealer: Sealer | undefined;
let noble: SealingBackend | undefined;

function nobleSealer(): Sealer {
  sealer ??= createSealer(nobleSealerGroup());
  return sealer;
}

/** The suite on @noble/curves; built when it is first needed. */
export function nobleSealing(): SealingBackend {
  noble ??= createSealingBackend(nobleGroup);
  return noble;
}

function findError({ nonce, expiryHeight, gasLimit, fee, operations }: SealOptions): SealFlaw | undefined {
  const error = findOperationsError(operations, SEALED_OPERATIONS_MAX);
  if (error !== undefined) return error;
  if (!isUnsigned(nonce, 53) || !isUnsigned(expiryHeight, 53) || !isUnsigned(fee, 53)) return "fieldOutOfRange";
  const isGasEnough = Number.isSafeInteger(gasLimit) && gasLimit >= operations.length && gasLimit <= TRANSACTION_OPERATIONS_MAX;
  return isGasEnough ? undefined : "gasLimitOutOfRange";
}

function paddedContent({ operations, sizeClass }: SealOptions): Uint8Array | undefined {
  const smallest = encodeContent({ operations });
  if (sizeClass === undefined) return smallest;
  if (!Number.isInteger(sizeClass) || sizeClass < 0 || sizeClass > SEALED_SIZE_CLASS_MAX) return undefined;
  if (messageBytesOf(sizeClass) < smallest.length) return undefined;
  const padded = new Uint8Array(messageBytesOf(sizeClass));
  padded.set(smallest);
  return padded;
}
