/** Ends a view in which a fast vote names a block that nobody can keep. A fast voter may never time out, so such a view would get no
 *  certificate. Validators sign *skip votes* instead, and a quorum of skips counts as the view's timeout certificate (TC).
 *  - The block proves invalid after its voters restart with corrected software. Validators sign a *rejection*, then skip (FF16, FF17).
 *  - A faulty node made its remote signer record a fast vote for a block that does not exist. Its successor skips (FF18).
 *
 *  Rejections and skips are encoded as keep votes for reserved hashes. A fast voter skips only with evidence that its block has no fast
 *  certificate (FC).
 *
 *  To *keep* a block is to vote that the next leader may build on it (keep_flow.ts). A *no-FC proof* is a set of signatures against a block
 *  that leaves too little weight for an FC. */

import { ValidatorIndex } from "../types/ids.ts";
import { rejectionPayload, skipPayload } from "../types/votes/skip.ts";
import type { VotePayload } from "../types/votes/vote.ts";
import { castKeep, inheritedFastVoteOf, isFastVoteDisowned, isOpposedBeyondSlack, keepingOf, persistNoFcProof } from "./keep_flow.ts";
import { canSign, type Machine } from "./machine.ts";
import { fastVoteOf } from "./safety_rules.ts";
import { confirmSlot } from "./vote_flow.ts";

/** Signs a rejection and then a skip, each once it is allowed. Call after `castKeeps`, which creates `keeping` when we have given up. */
export function castSkip(machine: Machine): void {
  const { keeping, self } = machine;
  if (keeping === undefined || self === undefined || !canSign(machine)) return;
  const rejection = rejectionPayload(machine, self);
  const skip = skipPayload(machine);
  const own = fastVoteOf(machine.records.get(machine.view));
  if (!keeping.kept.has(rejection.blockHash)) {
    if (!mayReject(machine, own)) return;
    castKeep(machine, keeping, rejection);
  }
  if (keeping.kept.has(skip.blockHash)) return;
  if (isSkipAllowedByAll(machine, own)) return castKeep(machine, keeping, skip);
  // A skip without everyone's rejection needs revision 1 of the chain's rules, because validators of earlier releases would refuse the TC.
  if (machine.options.changesAt?.(machine.tree.root.executedHeight).skipsWithoutAll !== true) return;
  keeping.hasOwnNoFcProof ||= persistNoFcProof(machine);
  if (own === undefined || keeping.hasOwnNoFcProof) castKeep(machine, keeping, skip);
}

/** A node that inherited a fast vote from its remote signer signs the first skip. Validators that timed out follow. This also applies with
 *  fast finality off, because a signer cannot tell whether it is on (FF18). */
export function castSkipWithoutRejection(machine: Machine): void {
  const { options, view } = machine;
  const { hasTimedOut, isVoteFast } = machine.records.get(view);
  if (!hasTimedOut || !canSign(machine)) return;
  const skip = skipPayload(machine);
  const hasReason = isVoteFast ? inheritedFastVoteOf(machine) !== undefined : machine.votes.slotsFor(skip).length > 0;
  if (!hasReason || !options.changesAt?.(machine.tree.root.executedHeight).skipsWithoutAll) return;
  const keeping = keepingOf(machine);
  if (keeping.kept.has(skip.blockHash)) return;
  keeping.hasOwnNoFcProof ||= persistNoFcProof(machine);
  if (!isVoteFast || keeping.hasOwnNoFcProof || isFastVoteDisowned(machine)) castKeep(machine, keeping, skip);
}

/** The validators whose rejection of the current view we hold. */
export function rejectersOf(machine: Machine): readonly ValidatorIndex[] {
  const all = machine.options.validators.set.validators.map((_, index) => ValidatorIndex.of(index));
  return all.filter((validator) => machine.votes.slotsFor(rejectionPayload(machine, validator)).length > 0);
}

/** A fast voter rejects when its own block is invalid. Any other validator also needs to hold a rejection, so that a view which can get a
 *  normal TC has none (FF16). */
function mayReject(machine: Machine, own: VotePayload | undefined): boolean {
  const isRejected = ({ blockHash }: VotePayload): boolean => {
    const body = machine.tree.get(blockHash)?.body;
    return body === "invalid" || body === "refused";
  };
  if (own !== undefined) return isRejected(own);
  return machine.votes.payloads("fastVote", machine.view).some(isRejected) && rejectersOf(machine).length > 0;
}

/** True if all validators have rejected, which shows that none has finalized a block of this view. If we cast a fast vote, enough weight
 *  must also be against its block that an FC would need an equivocation (FF17). */
function isSkipAllowedByAll(machine: Machine, own: VotePayload | undefined): boolean {
  const { validators } = machine.options;
  const rejecters = rejectersOf(machine);
  if (rejecters.length < validators.set.validators.length) return false;
  const slots = rejecters.flatMap((validator) => machine.votes.slotsFor(rejectionPayload(machine, validator)));
  if (!slots.every((slot) => confirmSlot(machine, slot))) return false;
  return own === undefined || isOpposedBeyondSlack(machine, own);
}
