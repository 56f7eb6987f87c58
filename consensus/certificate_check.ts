/** Validates a certificate: structure first, then one aggregate signature check. Callers drop certificates for known vote payloads before
 *  they pay for that check. R3 a quorum by weight; R10 signers within the set; R13 of this epoch, which the signed bytes contain. */

import { isHeaderSigned } from "../crypto/evidence.ts";
import type { BlsBackend, VerifyEd25519 } from "../types/backends.ts";
import type { Block, BlockHeader, Justification } from "../types/blocks/block.ts";
import { View } from "../types/ids.ts";
import { INLINE_TIMEOUT_CERTIFICATES_MAX, SIGNERS_BYTES } from "../types/limits.ts";
import { isParentKind, provesFinality } from "../types/votes/fast_finality.ts";
import { type SigningDomain, voteSigningBytes } from "../types/votes/signing.ts";
import { isRejection, isSkip, skipPayload } from "../types/votes/skip.ts";
import { isQuorum, Signers, type ValidatorSetContext, weightOfSigners } from "../types/votes/validator_set.ts";
import type { Certificate } from "../types/votes/vote.ts";
import { type EpochStart, GENESIS_START } from "./epoch_start.ts";

export interface CertificateContext {
  readonly domain: SigningDomain;
  readonly validators: ValidatorSetContext;
  readonly bls: BlsBackend;
  /** Left out: the epoch begins with genesis. */
  readonly start?: EpochStart | undefined;
}

/** The whole check: epoch, bitfield, weight, signature. */
export function isCertificateValid(certificate: Certificate, context: CertificateContext): boolean {
  return isCertificateWellFormed(certificate, context) && isCertificateSigned(certificate, context);
}

/** FF3: a valid CC or FC. */
export function isFinalityProven(certificate: Certificate, context: CertificateContext): boolean {
  return provesFinality(certificate, context.validators) && isCertificateValid(certificate, context);
}

/** Everything but the signature. */
export function isCertificateWellFormed(certificate: Certificate, { domain, validators }: CertificateContext): boolean {
  const { ballot, signers } = certificate;
  if (ballot.epoch !== domain.epoch || ballot.view === View.ZERO || signers.length !== SIGNERS_BYTES) return false;
  // FF17: skips in the form of a KC would end the view and leave it with neither a parent nor a TC.
  if (isSkip(ballot) || isRejection(ballot)) return false;
  if (!Signers.areWithin(signers, validators.set.validators.length)) return false;
  return isQuorum(weightOfSigners(validators.set, signers), validators.totalWeight);
}

/** One aggregate verification over the vote payload's signing bytes, and for a TC that fails it a second one. */
export function isCertificateSigned(certificate: Certificate, context: CertificateContext): boolean {
  return isAggregateOfPayload(certificate, context) || isMadeOfSkips(certificate, context);
}

/** FF17: a TC whose signature aggregates skips. It has the form of any TC, so that blocks and records keep their formats. */
export function isMadeOfSkips(certificate: Certificate, context: CertificateContext): boolean {
  const { ballot } = certificate;
  if (ballot.kind !== "timeout") return false;
  return isAggregateOfPayload({ ...certificate, ballot: skipPayload(ballot) }, context);
}

function isAggregateOfPayload(certificate: Certificate, { domain, validators, bls }: CertificateContext): boolean {
  const publicKeys: Uint8Array[] = [];
  for (const index of Signers.indices(certificate.signers)) {
    const validator = validators.set.validators[index];
    if (validator === undefined) return false;
    publicKeys.push(validator.blsPublicKey);
  }
  return bls.verifyAggregate(publicKeys, voteSigningBytes(domain, certificate.ballot), certificate.signature);
}

/** R1: checks the shape of a header's justification, without signatures: the parent's QC or KC (none on the first block of an epoch),
 *  and the newest TCs of the skipped views, without a gap, up to the limit. */
export function isJustificationShaped(header: BlockHeader, justification: Justification, start: EpochStart = GENESIS_START): boolean {
  const { parentCertificate, timeoutCertificates } = justification;
  if (header.parentView === start.view) {
    if (parentCertificate !== undefined || header.height !== start.height + 1) return false;
  } else if (parentCertificate === undefined || !namesParent(parentCertificate, header)) {
    return false;
  }
  const skippedCount = header.view - header.parentView - 1;
  const inlineCount = Math.min(skippedCount, INLINE_TIMEOUT_CERTIFICATES_MAX);
  if (timeoutCertificates.length !== inlineCount) return false;
  return timeoutCertificates.every(
    ({ ballot }, index) => ballot.kind === "timeout" && ballot.epoch === header.epoch && ballot.view === header.view - inlineCount + index,
  );
}

/** Verifies what a certified block's hash does not cover: the proposer's signature and the justification. */
export function isBlockJustified(block: Block, context: CertificateContext & { readonly verifyEd25519: VerifyEd25519 }): boolean {
  const { header, parentCertificate } = block;
  if (!isJustificationShaped(header, block, context.start) || !isHeaderSigned(block, context)) return false;
  return parentCertificate === undefined || isCertificateValid(parentCertificate, context);
}

function namesParent({ ballot }: Certificate, header: BlockHeader): boolean {
  const isOfBlock = isParentKind(ballot.kind) && ballot.epoch === header.epoch && ballot.blockHash === header.parentHash;
  return isOfBlock && ballot.view === header.parentView && ballot.height === header.height - 1;
}
