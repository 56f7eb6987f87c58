/** Equivocation evidence (R12). Every accusation rests on two individually verified signatures. An honest validator never signs such a
 *  pair, even across crashes (R1, R2, R4, R5 with R9). */

import { fromHex } from "../types/bytes.ts";
import type { ValidatorIndex } from "../types/ids.ts";
import type { BlsSuite, VerifyEd25519 } from "../types/suites.ts";
import type { Evidence, SignedHeader } from "../types/votes/evidence.ts";
import { ballotSigningBytes, proposalSigningBytes, type SigningDomain } from "../types/votes/signing.ts";
import type { ValidatorSetContext } from "../types/votes/validator_set.ts";
import type { SignedVote } from "../types/votes/vote.ts";
import { hashHeader } from "./hashes.ts";

export interface EvidenceContext {
  readonly domain: SigningDomain;
  readonly validators: ValidatorSetContext;
  readonly bls: Pick<BlsSuite, "verify">;
  readonly verifyEd25519: VerifyEd25519;
}

/** Would these two votes prove a fault, assuming that their signatures are valid? */
export function areVotesConflicting(first: SignedVote, second: SignedVote): boolean {
  const [left, right] = [first.ballot, second.ballot];
  if (first.validator !== second.validator || left.epoch !== right.epoch || left.view !== right.view) return false;
  if (left.kind === right.kind) return left.blockHash !== right.blockHash || left.height !== right.height;
  return (left.kind === "commit" && right.kind === "timeout") || (left.kind === "timeout" && right.kind === "commit");
}

/** Validates evidence using only the validator set. Returns the offender. */
export function validateEvidence(evidence: Evidence, context: EvidenceContext): ValidatorIndex | undefined {
  return evidence.type === "doubleVote"
    ? validateVotes(evidence.first, evidence.second, context)
    : validateProposals(evidence.first, evidence.second, context);
}

function validateVotes(first: SignedVote, second: SignedVote, context: EvidenceContext): ValidatorIndex | undefined {
  const { domain, validators, bls } = context;
  const validator = validators.set.validators[first.validator];
  if (validator === undefined || first.ballot.epoch !== domain.epoch || !areVotesConflicting(first, second)) return undefined;
  const isSigned = ({ ballot, signature }: SignedVote): boolean =>
    bls.verify(validator.blsPublicKey, ballotSigningBytes(domain, ballot), signature);
  return isSigned(first) && isSigned(second) ? first.validator : undefined;
}

function validateProposals(first: SignedHeader, second: SignedHeader, context: EvidenceContext): ValidatorIndex | undefined {
  const [left, right] = [first.header, second.header];
  const isOfOneView = left.proposer === right.proposer && left.epoch === right.epoch && left.view === right.view;
  if (!isOfOneView || left.epoch !== context.domain.epoch || hashHeader(left) === hashHeader(right)) return undefined;
  return isHeaderSigned(first, context) && isHeaderSigned(second, context) ? left.proposer : undefined;
}

/** The proposer's Ed25519 signature over its header. */
export function isHeaderSigned({ header, signature }: SignedHeader, context: Omit<EvidenceContext, "bls">): boolean {
  const proposer = context.validators.set.validators[header.proposer];
  if (proposer === undefined) return false;
  const message = proposalSigningBytes(context.domain, header.view, hashHeader(header));
  return context.verifyEd25519(fromHex(proposer.ed25519PublicKey), message, signature);
}
