/** Checks that a commit certificate proves a header final: more than two thirds of the weight has signed it. The SDK's light client and
 *  the light client of a bridge (BR3) both use it. */

import type { BlockHeader } from "../types/blocks/block.ts";
import { type ChainId, View } from "../types/ids.ts";
import type { BlsSuite } from "../types/suites.ts";
import { ballotSigningBytes } from "../types/votes/signing.ts";
import { isQuorum, Signers, type ValidatorSetContext, weightOfSigners } from "../types/votes/validator_set.ts";
import type { Certificate } from "../types/votes/vote.ts";
import { hashHeader } from "./hashes.ts";

/** otherBlock: the certificate is for another header. notCommit: it is not a commit certificate. wrongEpoch: it is from another validator
 *  set. noQuorum, badSignature: it is invalid. */
export type CertificateError = "notCommit" | "otherBlock" | "wrongEpoch" | "noQuorum" | "badSignature";

export interface Certifiers {
  readonly chainId: ChainId;
  readonly validators: ValidatorSetContext;
  readonly bls: Pick<BlsSuite, "verifyAggregate">;
}

export function checkCertificate(
  { ballot, signers, signature }: Certificate,
  header: BlockHeader,
  { chainId, validators, bls }: Certifiers,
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
  return bls.verifyAggregate(publicKeys, message, signature) ? undefined : "badSignature";
}
