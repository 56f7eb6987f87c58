/** May the signer sign this vote or proposal, and what must it record first? RS2 no conflicts. RS4 only in the window of the present epoch.
 *  RS6 not while it is stopped. Nothing here trusts the node. */

import { voteOf } from "../../consensus/safety_rules.ts";
import { type BlockHash, type Epoch, Height, type View, ZERO_HASH } from "../../types/ids.ts";
import { SIGNER_RECORDS_MAX, SIGNER_VIEWS_AHEAD, type SignRefusal } from "../../types/signer/messages.ts";
import { emptySafetyRecord, type SafetyRecord } from "../../types/votes/safety_record.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import type { SignerState } from "./interface.ts";
import { epochOf } from "./state.ts";

/** The view's record as it is now, or why nothing is signed in that view. */
export function recordToSignIn(state: SignerState, at: { readonly epoch: Epoch; readonly view: View }): SafetyRecord | SignRefusal {
  const { stop, resumedAbove, floor, anchor } = state.position;
  const { epoch, view } = at;
  if (stop !== undefined) return "stopped";
  if (epoch !== epochOf(state)) return "wrongEpoch";
  if (resumedAbove !== undefined && (epoch < resumedAbove.epoch || view <= resumedAbove.view)) return "belowFloor";
  if (view <= floor) return "belowFloor";
  if (view > anchor + SIGNER_VIEWS_AHEAD) return "beyondWindow";
  const known = state.records.findLast((record) => record.view === view);
  return known ?? (state.records.length < SIGNER_RECORDS_MAX ? emptySafetyRecord(epoch, view) : "busy");
}

/** RS2: the record that covers this proposal, which is `record` itself for a repetition. Undefined for a conflict. */
export function recordWithProposal(record: SafetyRecord, blockHash: BlockHash): SafetyRecord | undefined {
  if (record.proposedHash === blockHash) return record;
  return record.proposedHash !== ZERO_HASH || record.hasTimedOut ? undefined : { ...record, proposedHash: blockHash };
}

/** RS2: the same for a vote of any kind. */
export function recordWithVote(record: SafetyRecord, ballot: VotePayload): SafetyRecord | undefined {
  const { kind, blockHash, height } = ballot;
  const hasVoted = record.votedHash !== ZERO_HASH;
  const hasCommitted = record.committedHash !== ZERO_HASH;
  const isOfVotedBlock = record.votedHash === blockHash && record.votedHeight === height;
  switch (kind) {
    case "vote":
    case "fastVote":
      if (hasVoted) return isOfVotedBlock && voteOf(record).kind === kind ? record : undefined;
      if (hasCommitted || record.hasTimedOut) return undefined;
      return { ...record, votedHash: blockHash, votedHeight: height, ...(kind === "fastVote" && { isVoteFast: true }) };
    case "commit":
      if (hasCommitted) return record.committedHash === blockHash && record.committedHeight === height ? record : undefined;
      if (record.hasTimedOut || (hasVoted && !isOfVotedBlock)) return undefined;
      return { ...record, committedHash: blockHash, committedHeight: height };
    case "timeout":
      return hasCommitted || record.isVoteFast ? undefined : givenUp(record);
    case "keep":
      return hasCommitted ? undefined : givenUp(record);
  }
}

/** A record writes ZERO_HASH for "none", so a vote for that hash would leave no trace in it. */
export function isWellFormed({ kind, blockHash, height }: VotePayload): boolean {
  return kind === "timeout" ? blockHash === ZERO_HASH && height === Height.ZERO : blockHash !== ZERO_HASH;
}

const givenUp = (record: SafetyRecord): SafetyRecord => (record.hasTimedOut ? record : { ...record, hasTimedOut: true });
