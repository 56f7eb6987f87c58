/** Checks that a commit certificate or a fast certificate (FF3) proves a header final. The SDK's light client and the light client of a
 *  bridge (BR3) both use it. */

import type { BlsBackend } from "../types/backends.ts";
import type { BlockHeader } from "../types/blocks/block.ts";
import { type ChainId, View } from "../types/ids.ts";
import { isFinalityKind, provesFinality } from "../types/votes/fast_finality.ts";
import { voteSigningBytes } from "../types/votes/signing.ts";
import { Signers, type ValidatorSetContext } from "../types/votes/validator_set.ts";
import type { Certificate } from "../types/votes/vote.ts";
import { hashHeader } from "./hashes.ts";

/** otherBlock: the certificate is for another header. notCommit: its kind makes nothing final. wrongEpoch: it is from another validator
 *  set. noQuorum: too few have signed for its kind. badSignature: it is invalid. */
export type CertificateError = "notCommit" | "otherBlock" | "wrongEpoch" | "noQuorum" | "badSignature";

export interface Certifiers {
  readonly chainId: ChainId;
  readonly validators: ValidatorSetContext;
  readonly bls: Pick<BlsBackend, "verifyAggregate">;
}

export function checkCertificate(
  certificate: Certificate,
  header: BlockHeader,
  { chainId, validators, bls }: Certifiers,
): CertificateError | undefined {
  const { ballot, signers, signature } = certificate;
  if (!isFinalityKind(ballot.kind)) return "notCommit";
  const isOfHeader = ballot.blockHash === hashHeader(header) && ballot.height === header.height && ballot.view === header.view;
  if (!isOfHeader || ballot.view === View.ZERO) return "otherBlock";
  const { epoch, validators: members } = validators.set;
  if (ballot.epoch !== epoch || header.epoch !== epoch) return "wrongEpoch";
  if (!Signers.areWithin(signers, members.length)) return "noQuorum";
  if (!provesFinality(certificate, validators)) return "noQuorum";
  const publicKeys = Signers.indices(signers).map((index) => members[index]?.blsPublicKey ?? new Uint8Array(0));
  const message = voteSigningBytes({ chainId, epoch, validatorSetHash: validators.hash }, ballot);
  return bls.verifyAggregate(publicKeys, message, signature) ? undefined : "badSignature";
}
