/** Rules for a takeover. Several nodes can serve one validator through a remote signer, which signs only for the holder of its lease. A
 *  node that takes over the lease inherits the signer's records of what was signed, but may lack the blocks and the timers' state.
 *
 *  A TC is a quorum of timeouts, and a CC a quorum of commit votes. A validator that has cast a fast vote may not time out, and can end the
 *  view only with a keep vote, for which the others need the block. */

import type { SafetyRecord } from "../types/votes/safety_record.ts";
import { timeoutPayload, type VotePayload } from "../types/votes/vote.ts";
import { canSign, type Machine, weightOf } from "./machine.ts";

/** True if a node that has just taken over should time out at once: the view has no block, and an honest validator has timed out. The new
 *  node's timers start from their initial values. If the leader is down and the TC needs our timeout, the chain would otherwise wait
 *  for our initial timeout, which is eight times the least view delay (R5, RS10). */
export function shouldTimeOutAfterTakeover(machine: Machine): boolean {
  const { epoch, view } = machine;
  if (!machine.isTakingOver || !canSign(machine) || machine.tree.ofView(view).length > 0) return false;
  return hasHonestVote(machine, timeoutPayload(epoch, view));
}

/** True if a node that took over has this commit vote on record. It resends the vote as soon as the block is valid here: the CC may have
 *  been lost with the nodes that built it, and later blocks cannot be validated without it (RS19, SP14). */
export function isCommitInherited({ options, records }: Machine, { view, height, blockHash }: VotePayload): boolean {
  const { committedHash, committedHeight } = records.get(view);
  return options.recovered.inherited !== undefined && committedHash === blockHash && committedHeight === height;
}

/** After a takeover, a commit vote is resent only if its block is valid here. Only the newest few are resent, and a block that cannot be
 *  validated yet must not crowd out the older votes that it waits for (RS19). */
export const isCommitResendable = ({ options, tree }: Machine, { committedHash }: SafetyRecord): boolean =>
  options.recovered.inherited === undefined || tree.get(committedHash)?.body === "valid";

/** True if more than a third of the weight, and so an honest validator, has voted for `payload`. Only votes that came over their signer's
 *  own link count, since their signatures are not verified yet. */
function hasHonestVote(machine: Machine, payload: VotePayload): boolean {
  const voters = machine.votes
    .slotsFor(payload)
    .flatMap(({ vote, from }) => (from.type === "validator" && from.validator === vote.validator ? vote.validator : []));
  return 3 * weightOf(machine, voters) > machine.options.validators.totalWeight;
}
