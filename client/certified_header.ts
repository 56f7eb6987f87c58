/** Verifies that a header is final: more than two thirds of the weight signed a commit certificate over it. The caller must know the
 *  validator set, which follows from the genesis and thus from its hash, the chain id. Proofs of possession are not checked here, since
 *  every validator checks those of the genesis. */

import "./codecs.ts";

import { createNobleSuite } from "../crypto/bls_noble.ts";
import { hashHeader } from "../crypto/hashes.ts";
import { type BlockHeader, blockHeaderCodec } from "../types/blocks/block.ts";
import { type ChainId, View } from "../types/ids.ts";
import type { BlsSuite } from "../types/suites.ts";
import { ballotSigningBytes } from "../types/votes/signing.ts";
import { isQuorum, Signers, type ValidatorSetContext, weightOfSigners } from "../types/votes/validator_set.ts";
import { type Certificate, certificateCodec } from "../types/votes/vote.ts";

/** Computes a block's hash, for callers that display a proven header. */
export { hashHeader };

export interface ChainTrust {
  readonly chainId: ChainId;
  readonly validators: ValidatorSetContext;
  /** A later set is known to have taken over, so this set's certificates say nothing about the present. */
  readonly isReplaced?: boolean;
  /** Defaults to BLS on @noble/curves, which runs everywhere. */
  readonly bls?: Pick<BlsSuite, "verifyAggregate"> | undefined;
}

/** otherBlock: the certificate is for another header. notCommit: it is not a commit certificate. wrongEpoch: it is from another validator
 *  set. noQuorum, badSignature: it is invalid. */
export type CertificateError = "notCommit" | "otherBlock" | "wrongEpoch" | "noQuorum" | "badSignature";

/** Decodes a header and its commit certificate, and returns the header if the certificate proves it final. */
export function verifyHeader(
  shown: { readonly header: Uint8Array; readonly certificate: Uint8Array },
  trust: ChainTrust,
): BlockHeader | "malformedHeader" | "malformedCertificate" | CertificateError {
  const header = blockHeaderCodec.decode(shown.header);
  if (!header.ok) return "malformedHeader";
  const certificate = certificateCodec.decode(shown.certificate);
  if (!certificate.ok) return "malformedCertificate";
  return findCertificateError(certificate.value, header.value, trust) ?? header.value;
}

export function findCertificateError(
  { ballot, signers, signature }: Certificate,
  header: BlockHeader,
  { chainId, validators, bls }: ChainTrust,
): CertificateError | undefined {
  if (ballot.kind !== "commit") return "notCommit";
  const isOfHeader = ballot.blockHash === hashHeader(header) && ballot.height === header.height && ballot.view === header.view;
  if (!isOfHeader || ballot.view === View.ZERO) return "otherBlock";
  const { epoch, validators: members } = validators.set;
  if (ballot.epoch !== epoch || header.epoch !== epoch) return "wrongEpoch";
  if (!Signers.areWithin(signers, members.length)) return "noQuorum";
  if (!isQuorum(weightOfSigners(validators.set, signers), validators.totalWeight)) return "noQuorum";
  const publicKeys = Signers.indices(signers).map((index) => members[index]?.blsPublicKey ?? new Uint8Array(0));
  const message = ballotSigningBytes({ chainId, epoch, validatorSetHash: validators.hash }, ballot);
  return (bls ?? nobleBls()).verifyAggregate(publicKeys, message, signature) ? undefined : "badSignature";
}

let noble: BlsSuite | undefined;

function nobleBls(): BlsSuite {
  noble ??= createNobleSuite();
  return noble;
}

/** The names in earlier releases. */
export { type CertificateError as CertificateFlaw, findCertificateError as flawOfCertificate };
