/** What a node with a remote signer's lease concludes from the votes of others. */

import { thresholdsOf } from "../types/votes/fast_finality.ts";
import type { SafetyRecord } from "../types/votes/safety_record.ts";
import { timeoutPayload, type VotePayload } from "../types/votes/vote.ts";
import type { TreeBlock } from "./block_tree.ts";
import { canSign, type Machine, weightOf } from "./machine.ts";

/** R5, reason 7. A node that has just got the lease (RS10) has measured no leader, and its waits begin anew. If the leader is down and
 *  the TC needs this validator, the chain would wait 8 × the least Δ in a view that the others have given up. */
export function hasTakenOverLostView(machine: Machine): boolean {
  const { epoch, view } = machine;
  if (!machine.isTakingOver || !canSign(machine) || machine.tree.ofView(view).length > 0) return false;
  return hasHonestVote(machine, timeoutPayload(epoch, view));
}

/** RS19: a CC may have died with the nodes that made it, and later blocks cannot be validated without it (SP14). So a recorded commit
 *  vote is sent again as soon as its block is valid here. */
export function isCommitInherited({ options, records }: Machine, { view, height, blockHash }: VotePayload): boolean {
  const { committedHash, committedHeight } = records.get(view);
  return options.recovered.inherited !== undefined && committedHash === blockHash && committedHeight === height;
}

/** RS19: false for an inherited commit vote whose block is not valid here. It must not take the place of the older ones that it waits for. */
export const isCommitResendable = ({ options, tree }: Machine, { committedHash }: SafetyRecord): boolean =>
  options.recovered.inherited === undefined || tree.get(committedHash)?.body === "valid";

/** RS21: true while only we may have this block of ours, and our signer would record the fast vote without it. */
export function isFastVotePostponed(machine: Machine, { blockHash, proposal }: TreeBlock): boolean {
  const { epoch, view, height, proposer } = proposal.header;
  const { hasOlderSigner, validators } = machine.options;
  if (proposer !== machine.self || hasOlderSigner?.() !== true) return false;
  const isVotedByAnother = machine.votes.slotsFor({ kind: "fastVote", epoch, view, height, blockHash }).length > 0;
  return !isVotedByAnother && weightOf(machine, [proposer]) < thresholdsOf(validators).quorum;
}

/** More than a third of the weight includes an honest validator. Only votes that came over their signer's own link count, since their
 *  signatures are not verified yet. */
function hasHonestVote(machine: Machine, ballot: VotePayload): boolean {
  const voters = machine.votes
    .slotsFor(ballot)
    .flatMap(({ vote, from }) => (from.type === "validator" && from.validator === vote.validator ? vote.validator : []));
  return 3 * weightOf(machine, voters) > machine.options.validators.totalWeight;
}
