/** Is this header final? A commit certificate over it says so: more than two thirds of the weight signed. What has to be known beforehand is the
 *  validator set, in other words the genesis or its hash, the chain id. The validators' keys are taken as proven by possession: genesis is checked
 *  for that by every validator. */

import "./codecs.ts";

import { createNobleSuite } from "../crypto/bls_noble.ts";
import { hashHeader } from "../crypto/hashes.ts";
import { type BlockHeader, blockHeaderCodec } from "../types/blocks/block.ts";
import { type ChainId, View } from "../types/ids.ts";
import type { BlsSuite } from "../types/suites.ts";
import { ballotSigningBytes } from "../types/votes/signing.ts";
import { isQuorum, Signers, type ValidatorSetContext, weightOfSigners } from "../types/votes/validator_set.ts";
import { type Certificate, certificateCodec } from "../types/votes/vote.ts";

/** A block's hash, for whoever shows a proven header. */
export { hashHeader };

export interface ChainTrust {
  readonly chainId: ChainId;
  readonly validators: ValidatorSetContext;
  /** Others are known to have taken over: what these have certified is history, and says nothing of today. */
  readonly isReplaced?: boolean;
  /** Left out: BLS on @noble/curves, which runs everywhere. */
  readonly bls?: Pick<BlsSuite, "verifyAggregate"> | undefined;
}

/** otherBlock: the certificate is not over this header. notCommit: it certifies less than finality. wrongEpoch: of another validator set.
 *  noQuorum, badSignature: not certified. */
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
