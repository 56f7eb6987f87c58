/** Safety rules: may this validator sign? Pure: no clock, network, key or storage; the caller records before it sends (R9).
 *  R1 one proposal per view. R2 one vote per view, in the current view only. R4 no commit vote after a timeout or for another
 *  block. R5 no timeout after a commit vote. R8 is R4 and R5 together: never CommitVote(v) and Timeout(v).
 *  FF4 no timeout after a fast vote. FF6 a keep only after giving up, and for another block only when that of our fast vote cannot be
 *  fast-finalized.
 *  R9 nothing at or below the last final view, where records may be gone already. */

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
  | "notBeaten";

export type SigningDecision = { readonly ok: true } | { readonly ok: false; readonly reason: SigningRefusal };

export interface SigningState {
  /** The record of the view that is asked about. */
  readonly record: SafetyRecord;
  readonly currentView: View;
  /** View of the last final block: records up to here may be pruned, so nothing is signed there. */
  readonly finalView: View;
}

/** R1: at most one proposal per view, and none after giving the view up. */
export function validatePropose({ record, currentView, finalView }: SigningState): SigningDecision {
  if (record.view <= finalView) return refuse("viewIsFinal");
  if (record.view !== currentView) return refuse("notCurrentView");
  if (record.proposedHash !== ZERO_HASH) return refuse("alreadyProposed");
  if (record.hasTimedOut) return refuse("hasTimedOut");
  return GRANTED;
}

/** R2, FF2: in the current view, one vote of either kind, and none after giving the view up. */
export function validateVote({ record, currentView, finalView }: SigningState): SigningDecision {
  if (record.view <= finalView) return refuse("viewIsFinal");
  if (record.view !== currentView) return refuse("notCurrentView");
  if (record.votedHash !== ZERO_HASH) return refuse("alreadyVoted");
  if (record.committedHash !== ZERO_HASH) return refuse("alreadyCommitted");
  if (record.hasTimedOut) return refuse("hasTimedOut");
  return GRANTED;
}

/** R4, FF9: at any time after QC(view, blockHash), unless we gave that view up or voted for another block of it. */
export function validateCommit({ record, finalView }: SigningState, blockHash: BlockHash): SigningDecision {
  if (record.view <= finalView) return refuse("viewIsFinal");
  if (record.hasTimedOut) return refuse("hasTimedOut");
  if (record.votedHash !== ZERO_HASH && record.votedHash !== blockHash) return refuse("votedForAnother");
  if (record.committedHash !== ZERO_HASH) return refuse("alreadyCommitted");
  return GRANTED;
}

/** R5: may we give the view up? Only the current one (so never after its QC moved us on), never after CommitVote; allowed after a vote. */
export function validateTimeout({ record, currentView, finalView }: SigningState): SigningDecision {
  if (record.view <= finalView) return refuse("viewIsFinal");
  if (record.view !== currentView) return refuse("notCurrentView");
  if (record.committedHash !== ZERO_HASH) return refuse("alreadyCommitted");
  if (record.hasTimedOut) return refuse("hasTimedOut");
  return GRANTED;
}

/** FF4: what we sign when we give the view up. A fast vote may be part of an FC, so its view must not be skipped. */
export function payloadOnGivingUp(record: SafetyRecord): VotePayload {
  const fastVote = fastVoteOf(record);
  return fastVote === undefined ? timeoutPayload(record.epoch, record.view) : { ...fastVote, kind: "keep" };
}

/** FF6: in the current view, after giving it up. `hasOwnNoFcProof`: the block of our fast vote is proven to have no FC (FF5). */
export function validateKeep(
  { record, currentView, finalView }: SigningState,
  { blockHash, hasOwnNoFcProof }: { readonly blockHash: BlockHash; readonly hasOwnNoFcProof: boolean },
): SigningDecision {
  if (record.view <= finalView) return refuse("viewIsFinal");
  if (record.view !== currentView) return refuse("notCurrentView");
  if (!record.hasTimedOut) return refuse("notTimedOut");
  if (record.isVoteFast && record.votedHash !== blockHash && !hasOwnNoFcProof) return refuse("notBeaten");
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
