/** Verifies that a header is final: a commit certificate or a fast certificate (FF3) is over that header. The caller must know the
 *  validator set, which follows from the genesis and thus from its hash, the chain id. Proofs of possession are not checked here, since
 *  every validator checks those of the genesis. */

import "./codecs.ts";

import { type CertificateError, checkCertificate } from "../crypto/certificate.ts";
import { hashHeader } from "../crypto/hashes.ts";
import type { BlsBackend } from "../types/backends.ts";
import { type BlockHeader, blockHeaderCodec } from "../types/blocks/block.ts";
import type { ChainId } from "../types/ids.ts";
import type { ValidatorSetContext } from "../types/votes/validator_set.ts";
import { type Certificate, certificateCodec } from "../types/votes/vote.ts";
import { defaultBls } from "./runtime_bls.ts";

/** Computes a block's hash, for callers that display a proven header. */
export { hashHeader };

export interface ChainTrust {
  readonly chainId: ChainId;
  readonly validators: ValidatorSetContext;
  /** A later set is known to have taken over, so this set's certificates say nothing about the present. */
  readonly isReplaced?: boolean;
  /** Defaults to blst where it loads, and otherwise to @noble/curves (CL29). */
  readonly bls?: Pick<BlsBackend, "verifyAggregate"> | undefined;
}

export type { CertificateError };

/** Decodes a header and its certificate, and returns the header if the certificate proves it final. */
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

export function findCertificateError(certificate: Certificate, header: BlockHeader, trust: ChainTrust): CertificateError | undefined {
  return checkCertificate(certificate, header, { ...trust, bls: trust.bls ?? defaultBls });
}
