/** Is this the validators' sealing key? A header names the key that was live when it was made, and a commit certificate over the header
 *  makes it final: more than two thirds of the weight signed. So a node that shows another key is found out (CL1, CL6).
 *  The header may be old, but not of validators that are known to be replaced: a fresh key may have taken the place of theirs (E19). */

import "./codecs.ts";

import { keyIdOf } from "../crypto/sealing/key_id.ts";
import { type BlockHeader, blockHeaderCodec } from "../types/blocks/block.ts";
import { SEALING_SIZES, type SealingKey } from "../types/sealing/sealing.ts";
import { certificateCodec } from "../types/votes/vote.ts";
import type { KeyProof } from "./answers.ts";
import { type CertificateError, type ChainTrust, findCertificateError } from "./certified_header.ts";

export type KeyTrust = ChainTrust;

/** malformedKey: a point of wrong length, or not one share for each validator. wrongThreshold: not n − f shares open. otherKey: the key's
 *  parts hash to another id than it names. otherKeyInHeader: the header names another key. replacedValidators: those of an earlier epoch
 *  have certified it. */
export type KeyProofFlaw =
  | "malformedKey"
  | "wrongThreshold"
  | "otherKey"
  | "malformedHeader"
  | "otherKeyInHeader"
  | "malformedCertificate"
  | "replacedValidators"
  | CertificateError;

export type KeyProofResult =
  /** `header` tells height and time at which the key was certainly live. */
  { readonly ok: true; readonly key: SealingKey; readonly header: BlockHeader } | { readonly ok: false; readonly reason: KeyProofFlaw };

export function verifyKeyProof(proof: KeyProof, trust: KeyTrust): KeyProofResult {
  if (trust.isReplaced === true) return { ok: false, reason: "replacedValidators" };
  const { validators } = trust.validators.set;
  // E17: a later set holds a key that an earlier one of any size has made, and its certificate vouches for the id.
  const isLaterSet = validators.some(({ seat }) => seat !== undefined);
  const keyError = findKeyError(proof, (isLaterSet ? proof.key.shareKeys : validators).length);
  if (keyError !== undefined) return { ok: false, reason: keyError };
  const header = blockHeaderCodec.decode(proof.header);
  if (!header.ok) return { ok: false, reason: "malformedHeader" };
  if (header.value.keyId !== proof.key.keyId) return { ok: false, reason: "otherKeyInHeader" };
  const certificate = certificateCodec.decode(proof.certificate);
  if (!certificate.ok) return { ok: false, reason: "malformedCertificate" };
  const flaw = findCertificateError(certificate.value, header.value, trust);
  return flaw === undefined ? { ok: true, key: proof.key, header: header.value } : { ok: false, reason: flaw };
}

/** The keys that a set of n opens with n − f shares, f = ⌊(n − 1) / 3⌋: fewer would let Byzantine validators open, more would let them block. */
function findKeyError({ key, suite }: KeyProof, validatorCount: number): KeyProofFlaw | undefined {
  const { keyId, threshold, publicKey, shareKeys } = key;
  const arePoints = [publicKey, ...shareKeys].every((point) => point.length === SEALING_SIZES.point);
  if (!arePoints || shareKeys.length !== validatorCount) return "malformedKey";
  if (threshold !== validatorCount - Math.floor((validatorCount - 1) / 3)) return "wrongThreshold";
  return keyIdOf({ suite, threshold, publicKey, shareKeys }) === keyId ? undefined : "otherKey";
}
