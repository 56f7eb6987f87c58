/** Safety rules: may this validator sign? Pure: no clock, network, key or storage. The caller records before it sends.
 *  - One proposal and one vote per view, in the current view only (R1, R2).
 *  - Never both a commit vote and a timeout in one view, and no commit vote for another block than our vote's (R4, R5, R8).
 *  - No timeout after a fast vote. A keep vote takes its place, and offers the block as the next parent (FF4).
 *  - A keep vote for another block only with proof that the block of our fast vote cannot be fast-finalized (FF6).
 *  - Nothing at or below the last final view, where records may be pruned already (R9).
 *
 *  Fast votes of nearly all validators form a fast certificate (FC), which finalizes a block in one round. `hasTimedOut` means that we gave
 *  the view up, with a timeout or with a keep vote. */

import { type BlockHash, type View, ZERO_HASH } from "../types/ids.ts";
import type { SafetyRecord } from "../types/votes/safety_record.ts";
import { timeoutPayload, type VotePayload } from "../types/votes/vote.ts";

export type SigningRefusal =
  | "viewIsFinal"
  | "notCurrentView"
  | "alreadyProposed"
  | "alreadyVoted"
  | "votedForAnother"
  | "alreadyCommitted"
  | "hasTimedOut"
  | "notTimedOut"
  | "lacksNoFcProof";

export type SigningDecision = { readonly ok: true } | { readonly ok: false; readonly reason: SigningRefusal };

export interface SigningState {
  /** The record of the view that is asked about. */
  readonly record: SafetyRecord;
  readonly currentView: View;
  /** View of the last final block: records up to here may be pruned, so nothing is signed there. */
  readonly finalView: View;
}

/** At most one proposal per view, and none after giving the view up (R1). */
export function validatePropose({ record, currentView, finalView }: SigningState): SigningDecision {
  if (record.view <= finalView) return refuse("viewIsFinal");
  if (record.view !== currentView) return refuse("notCurrentView");
  if (record.proposedHash !== ZERO_HASH) return refuse("alreadyProposed");
  if (record.hasTimedOut) return refuse("hasTimedOut");
  return GRANTED;
}

/** In the current view, one vote of either kind, and none after giving the view up (R2, FF2). */
export function validateVote({ record, currentView, finalView }: SigningState): SigningDecision {
  if (record.view <= finalView) return refuse("viewIsFinal");
  if (record.view !== currentView) return refuse("notCurrentView");
  if (record.votedHash !== ZERO_HASH) return refuse("alreadyVoted");
  if (record.committedHash !== ZERO_HASH) return refuse("alreadyCommitted");
  if (record.hasTimedOut) return refuse("hasTimedOut");
  return GRANTED;
}

/** At any time after the quorum certificate (QC) for this block, unless we gave that view up or voted for another block of it. That earlier
 *  vote may be a fast vote, and may have helped to finalize the other block (R4, FF9). */
export function validateCommit({ record, finalView }: SigningState, blockHash: BlockHash): SigningDecision {
  if (record.view <= finalView) return refuse("viewIsFinal");
  if (record.hasTimedOut) return refuse("hasTimedOut");
  if (record.votedHash !== ZERO_HASH && record.votedHash !== blockHash) return refuse("votedForAnother");
  if (record.committedHash !== ZERO_HASH) return refuse("alreadyCommitted");
  return GRANTED;
}

/** Only the current view may be given up, so never after its QC. A commit vote forbids it, and a prepare vote does not (R5). */
export function validateTimeout({ record, currentView, finalView }: SigningState): SigningDecision {
  if (record.view <= finalView) return refuse("viewIsFinal");
  if (record.view !== currentView) return refuse("notCurrentView");
  if (record.committedHash !== ZERO_HASH) return refuse("alreadyCommitted");
  if (record.hasTimedOut) return refuse("hasTimedOut");
  return GRANTED;
}

/** What we sign when we give up on the view: a timeout or, after a fast vote, a keep vote. The fast vote may have helped to finalize its
 *  block, so its view must not be skipped (FF4). */
export function payloadOnGivingUp(record: SafetyRecord): VotePayload {
  const fastVote = fastVoteOf(record);
  return fastVote === undefined ? timeoutPayload(record.epoch, record.view) : { ...fastVote, kind: "keep" };
}

/** In the current view, after giving it up. `hasOwnNoFcProof`: we hold enough timeouts and votes for other blocks to prove that the block
 *  of our own fast vote has no FC (FF5, FF6). */
export function validateKeep(
  { record, currentView, finalView }: SigningState,
  { blockHash, hasOwnNoFcProof }: { readonly blockHash: BlockHash; readonly hasOwnNoFcProof: boolean },
): SigningDecision {
  if (record.view <= finalView) return refuse("viewIsFinal");
  if (record.view !== currentView) return refuse("notCurrentView");
  if (!record.hasTimedOut) return refuse("notTimedOut");
  if (record.isVoteFast && record.votedHash !== blockHash && !hasOwnNoFcProof) return refuse("lacksNoFcProof");
  return GRANTED;
}

/** The vote on record, which must exist. */
export function voteOf({ epoch, view, votedHeight, votedHash, isVoteFast }: SafetyRecord): VotePayload {
  return { kind: isVoteFast ? "fastVote" : "vote", epoch, view, height: votedHeight, blockHash: votedHash };
}

export const fastVoteOf = (record: SafetyRecord): VotePayload | undefined => (record.isVoteFast ? voteOf(record) : undefined);

const GRANTED: SigningDecision = { ok: true };

function refuse(reason: SigningRefusal): SigningDecision {
  return { ok: false, reason };
}
