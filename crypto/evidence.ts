/** Equivocation evidence (R12, FF11), and proofs that a block cannot be fast-finalized (FF5). Every violation report rests on two
 *  individually verified signatures. An honest validator never signs such a pair, even across crashes (R1, R2, R4, R5 with R9). */

import type { BlsBackend, VerifyEd25519 } from "../types/backends.ts";
import { fromHex } from "../types/bytes.ts";
import type { ValidatorIndex } from "../types/ids.ts";
import type { Evidence, SignedHeader } from "../types/votes/evidence.ts";
import { isFinalityKind, isVoteKind, thresholdsOf } from "../types/votes/fast_finality.ts";
import type { NoFcProof } from "../types/votes/no_fc_proof.ts";
import { proposalSigningBytes, type SigningDomain, voteSigningBytes } from "../types/votes/signing.ts";
import { Signers, type ValidatorSetContext, weightOfSigners } from "../types/votes/validator_set.ts";
import type { SignedVote, VotePayload } from "../types/votes/vote.ts";
import { hashHeader } from "./hashes.ts";

export interface EvidenceContext {
  readonly domain: SigningDomain;
  readonly validators: ValidatorSetContext;
  readonly bls: Pick<BlsBackend, "verify">;
  readonly verifyEd25519: VerifyEd25519;
}

/** Would these two votes prove a fault, assuming that their signatures are valid? */
export function areVotesConflicting(first: SignedVote, second: SignedVote): boolean {
  return first.validator === second.validator && arePayloadsConflicting(first.ballot, second.ballot);
}

/** True if no honest validator signs both. */
export function arePayloadsConflicting(left: VotePayload, right: VotePayload): boolean {
  if (left.epoch !== right.epoch || left.view !== right.view) return false;
  const isOncePerView = (left.kind === "commit" && right.kind === "commit") || (isVoteKind(left.kind) && isVoteKind(right.kind));
  if (isOncePerView) return left.blockHash !== right.blockHash || left.height !== right.height;
  return excludes(left, right) || excludes(right, left);
}

const excludes = ({ kind }: VotePayload, other: VotePayload): boolean =>
  (other.kind === "timeout" && isFinalityKind(kind)) || (other.kind === "keep" && kind === "commit");

/** FF5: an honest signer of `ballot` has not signed `fastVote`, and never will. */
export function isAgainst(ballot: VotePayload, fastVote: VotePayload): boolean {
  if (ballot.epoch !== fastVote.epoch || ballot.view !== fastVote.view) return false;
  return ballot.kind === "timeout" || (ballot.kind === "fastVote" && ballot.blockHash !== fastVote.blockHash);
}

/** FF5: the proof's signers, each counted once, outweigh the Byzantine validators and those that an FC may lack together. */
export function hasNoFcWeight({ votes, headers }: NoFcProof, validators: ValidatorSetContext): boolean {
  const signers = Signers.of([...votes.map(({ validator }) => validator), ...headers.map(({ header }) => header.proposer)]);
  const { faulty, slack } = thresholdsOf(validators);
  return weightOfSigners(validators.set, signers) > faulty + slack;
}

/** Validates a proof using only the validator set. */
export function isNoFcProofValid(proof: NoFcProof, context: EvidenceContext): boolean {
  const { ballot, votes, headers } = proof;
  if (ballot.kind !== "fastVote" || ballot.epoch !== context.domain.epoch) return false;
  const [voted, other] = headers;
  if (voted !== undefined) {
    const isOfVotePayload = hashHeader(voted.header) === ballot.blockHash && voted.header.view === ballot.view;
    if (other === undefined || headers.length > 2 || !isOfVotePayload || validateProposals(voted, other, context) === undefined)
      return false;
  }
  return votes.every((vote) => isAgainst(vote.ballot, ballot) && isVoteSigned(vote, context)) && hasNoFcWeight(proof, context.validators);
}

/** Validates evidence using only the validator set. Returns the offender. */
export function validateEvidence(evidence: Evidence, context: EvidenceContext): ValidatorIndex | undefined {
  return evidence.type === "doubleVote"
    ? validateVotes(evidence.first, evidence.second, context)
    : validateProposals(evidence.first, evidence.second, context);
}

function validateVotes(first: SignedVote, second: SignedVote, context: EvidenceContext): ValidatorIndex | undefined {
  if (first.ballot.epoch !== context.domain.epoch || !areVotesConflicting(first, second)) return undefined;
  return isVoteSigned(first, context) && isVoteSigned(second, context) ? first.validator : undefined;
}

function isVoteSigned({ ballot, validator, signature }: SignedVote, { domain, validators, bls }: EvidenceContext): boolean {
  const signer = validators.set.validators[validator];
  return signer !== undefined && bls.verify(signer.blsPublicKey, voteSigningBytes(domain, ballot), signature);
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
