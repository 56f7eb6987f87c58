/** Ends a view whose fast block has turned out invalid, after its voters were restarted with other software. They may never time out,
 *  and nobody else keeps the block. FF16 each validator says that it rejects the block; FF17 a quorum of skips then counts as the TC.
 *  FF18 skips also end a view in which a faulty node has had its remote signer record a fast vote that nobody can keep. */

import { ValidatorIndex } from "../types/ids.ts";
import { rejectionPayload, skipPayload } from "../types/votes/skip.ts";
import type { VotePayload } from "../types/votes/vote.ts";
import { castKeep, inheritedFastVoteOf, isFastVoteDisowned, isOpposedBeyondSlack, keepingOf, persistNoFcProof } from "./keep_flow.ts";
import { canSign, type Machine } from "./machine.ts";
import { fastVoteOf } from "./safety_rules.ts";
import { confirmSlot } from "./vote_flow.ts";

/** Call after `castKeeps`, which begins `keeping` once we have given the view up. */
export function castSkip(machine: Machine): void {
  const { keeping, self } = machine;
  if (keeping === undefined || self === undefined || !canSign(machine)) return;
  const [rejection, skip] = [rejectionPayload(machine, self), skipPayload(machine)];
  const own = fastVoteOf(machine.records.get(machine.view));
  if (!keeping.kept.has(rejection.blockHash)) {
    if (!mayReject(machine, own)) return;
    castKeep(machine, keeping, rejection);
  }
  if (keeping.kept.has(skip.blockHash)) return;
  if (isSkipAllowedByAll(machine, own)) return castKeep(machine, keeping, skip);
  // Every validator has this release once revision 1 is in force. One that lacks it would refuse the TC.
  if (machine.options.changesAt?.(machine.tree.root.executedHeight).skipsWithoutAll !== true) return;
  keeping.hasOwnNoFcProof ||= persistNoFcProof(machine);
  if (own === undefined || keeping.hasOwnNoFcProof) castKeep(machine, keeping, skip);
}

/** FF18: the heir of a fast vote begins, and those that have timed out join. A signer cannot tell whether fast finality is on, so this
 *  also applies where it is off. */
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

/** FF16: a fast voter begins, when its own block is invalid. The others only join, so a view that can get a TC needs no rejections. */
function mayReject(machine: Machine, own: VotePayload | undefined): boolean {
  const isRejected = ({ blockHash }: VotePayload): boolean => {
    const body = machine.tree.get(blockHash)?.body;
    return body === "invalid" || body === "refused";
  };
  if (own !== undefined) return isRejected(own);
  return machine.votes.ballots("fastVote", machine.view).some(isRejected) && rejectersOf(machine).length > 0;
}

/** FF17: all validators reject, so none has finalized a block of this view. More than p are against ours, so an FC of it would need an
 *  equivocation. */
function isSkipAllowedByAll(machine: Machine, own: VotePayload | undefined): boolean {
  const { validators } = machine.options;
  const rejecters = rejectersOf(machine);
  if (rejecters.length < validators.set.validators.length) return false;
  const slots = rejecters.flatMap((validator) => machine.votes.slotsFor(rejectionPayload(machine, validator)));
  if (!slots.every((slot) => confirmSlot(machine, slot))) return false;
  return own === undefined || isOpposedBeyondSlack(machine, own);
}
