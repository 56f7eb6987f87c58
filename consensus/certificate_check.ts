/** Validates a certificate: first its structure, then one aggregate signature. The signers must be in the validator set and form a quorum
 *  by weight, and the certificate must be of this epoch (R3, R10, R13).
 *
 *  A quorum of prepare or fast votes is a QC, and of timeouts a TC. A quorum of keep votes is a KC, which lets the next leader build on a
 *  block that got no QC. A *skip* vote stands in for the timeout that a fast voter may not sign (skip_flow.ts). */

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
  /** Undefined if the epoch begins with genesis. */
  readonly start?: EpochStart | undefined;
}

/** Checks epoch, bitfield, weight and signature. */
export function isCertificateValid(certificate: Certificate, context: CertificateContext): boolean {
  return isCertificateWellFormed(certificate, context) && isCertificateSigned(certificate, context);
}

/** True for a valid commit certificate (CC) or fast certificate (FC), either of which proves finality (FF3). */
export function isFinalityProven(certificate: Certificate, context: CertificateContext): boolean {
  return provesFinality(certificate, context.validators) && isCertificateValid(certificate, context);
}

/** Checks everything but the signature. */
export function isCertificateWellFormed(certificate: Certificate, { domain, validators }: CertificateContext): boolean {
  const { ballot: payload, signers } = certificate;
  if (payload.epoch !== domain.epoch || payload.view === View.ZERO || signers.length !== SIGNERS_BYTES) return false;
  // Skips and rejections are encoded as keep votes, but name no block. A KC of them would end the view with neither a parent nor a TC
  // (FF17).
  if (isSkip(payload) || isRejection(payload)) return false;
  if (!Signers.areWithin(signers, validators.set.validators.length)) return false;
  return isQuorum(weightOfSigners(validators.set, signers), validators.totalWeight);
}

/** Verifies the aggregate signature. A TC that does not verify over timeouts is verified again over skips. */
export function isCertificateSigned(certificate: Certificate, context: CertificateContext): boolean {
  return isAggregateOfPayload(certificate, context) || isMadeOfSkips(certificate, context);
}

/** True for a TC whose signature aggregates skip votes instead of timeouts. Such a TC has the usual form, so that blocks and records keep
 *  their formats (FF17). */
export function isMadeOfSkips(certificate: Certificate, context: CertificateContext): boolean {
  const payload = certificate.ballot;
  if (payload.kind !== "timeout") return false;
  return isAggregateOfPayload({ ...certificate, ballot: skipPayload(payload) }, context);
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

/** Checks the shape of a header's justification, without signatures: the parent's QC or KC (none on the first block of an epoch), and the
 *  newest TCs of the skipped views, without a gap, up to the limit (R1). */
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
    ({ ballot: payload }, index) =>
      payload.kind === "timeout" && payload.epoch === header.epoch && payload.view === header.view - inlineCount + index,
  );
}

/** Verifies what a certified block's hash does not cover: the proposer's signature and the justification. */
export function isBlockJustified(block: Block, context: CertificateContext & { readonly verifyEd25519: VerifyEd25519 }): boolean {
  const { header, parentCertificate } = block;
  if (!isJustificationShaped(header, block, context.start) || !isHeaderSigned(block, context)) return false;
  return parentCertificate === undefined || isCertificateValid(parentCertificate, context);
}

function namesParent({ ballot: payload }: Certificate, header: BlockHeader): boolean {
  const isOfBlock = isParentKind(payload.kind) && payload.epoch === header.epoch && payload.blockHash === header.parentHash;
  return isOfBlock && payload.view === header.parentView && payload.height === header.height - 1;
}
