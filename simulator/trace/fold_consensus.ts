/** Folds consensus messages into a trace, field by field. */

import type { BlockHeader, Justification, Proposal } from "../../types/blocks/block.ts";
import type { Sequence } from "../../types/collections/sequence.ts";
import type { HeldSignatures } from "../../types/votes/held_signatures.ts";
import type { Ballot, Certificate, SignedVote } from "../../types/votes/vote.ts";
import type { Fold } from "./fold.ts";
import { foldOptionalBid } from "./fold_bid.ts";
import { foldLists } from "./fold_sealing.ts";

export function foldBallot(fold: Fold, { kind, epoch, view, height, blockHash }: Ballot): void {
  fold.tag(kind);
  fold.integer(epoch);
  fold.integer(view);
  fold.integer(height);
  fold.hash(blockHash);
}

export function foldVote(fold: Fold, vote: SignedVote): void {
  foldBallot(fold, vote.ballot);
  fold.integer(vote.validator);
  fold.tail(vote.signature);
}

export function foldCertificate(fold: Fold, certificate: Certificate): void {
  foldBallot(fold, certificate.ballot);
  fold.bytes(certificate.signers);
  fold.tail(certificate.signature);
}

export function foldOptionalCertificate(fold: Fold, certificate: Certificate | undefined): void {
  fold.flag(certificate !== undefined);
  if (certificate !== undefined) foldCertificate(fold, certificate);
}

export function foldHeldSignatures(fold: Fold, { votes, proposals, certificates }: HeldSignatures): void {
  for (const vote of votes) foldVote(fold, vote);
  for (const { blockHash } of proposals) fold.hash(blockHash);
  for (const certificate of certificates) foldCertificate(fold, certificate);
}

export function foldHeader(fold: Fold, header: BlockHeader): void {
  fold.integer(header.epoch);
  fold.integer(header.height);
  fold.integer(header.view);
  fold.integer(header.proposer);
  fold.hash(header.parentHash);
  fold.integer(header.parentView);
  fold.integer(header.timeMs);
  fold.hash(header.bodyRoot);
  fold.integer(header.transactionCount);
  fold.integer(header.bodyBytes);
  fold.integer(header.executedHeight);
  fold.hash(header.executedRoot);
  fold.integer(header.sealedCount);
  fold.hash(header.listsRoot);
  fold.hash(header.keyId);
  fold.hash(header.bidHash);
  fold.integer(header.bundleCount);
  fold.integer(header.rules);
}

export function foldJustification(fold: Fold, { parentCertificate, timeoutCertificates }: Justification): void {
  foldOptionalCertificate(fold, parentCertificate);
  fold.integer(timeoutCertificates.length);
  for (const certificate of timeoutCertificates) foldCertificate(fold, certificate);
}

export function foldProposal(fold: Fold, proposal: Proposal): void {
  foldHeader(fold, proposal.header);
  foldJustification(fold, proposal);
  foldHashes(fold, proposal.transactionHashes);
  foldLists(fold, proposal.lists);
  foldOptionalBid(fold, proposal.bid);
  fold.tail(proposal.signature);
}

/** Folds the number of hashes, then each hash. */
export function foldHashes(fold: Fold, hashes: Sequence<string>): void {
  fold.integer(hashes.length);
  for (const hash of hashes) fold.hash(hash);
}
