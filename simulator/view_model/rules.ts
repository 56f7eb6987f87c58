/** The signing rules of one view, which are R2 to R5, and for fast blocks FF2 to FF6, FF8 and FF9. A planted bug replaces one of
 *  these functions, so they call each other through `this`. */

import {
  type Block,
  COMMIT_VOTES,
  commitVote,
  FAST_VOTES,
  fastVote,
  GAVE_UP,
  hasAny,
  keep,
  type Seen,
  type Signed,
  type Thresholds,
  TIMEOUT,
  VOTES,
  vote,
  weightOf,
} from "./state.ts";

export const RULES = {
  thresholdsOf(weights: readonly number[]): Thresholds {
    const total = weights.reduce((sum, weight) => sum + weight, 0);
    const faulty = Math.floor((total - 1) / 3);
    const slack = Math.min(faulty, Math.min(...weights) + (total % 3 === 0 ? 1 : 0));
    return { faulty, quorum: total - faulty, slack, fast: total - slack };
  },

  /** R2: one vote of either kind. Who has signed a commit vote has left the view. */
  mayVote(own: Signed): boolean {
    return !hasAny(own, VOTES | FAST_VOTES | COMMIT_VOTES | GAVE_UP);
  },

  /** R4, given the QC. */
  mayCommit(own: Signed, block: Block): boolean {
    const otherVotes = (VOTES | FAST_VOTES) & ~(vote(block) | fastVote(block));
    return !hasAny(own, otherVotes | COMMIT_VOTES | GAVE_UP);
  },

  /** R5. The model has no clock, so there is always a reason. */
  mayGiveUp(own: Signed): boolean {
    return !hasAny(own, COMMIT_VOTES | GAVE_UP);
  },

  /** What a validator signs when it gives up. */
  payloadOnGivingUp(own: Signed, seen: Seen): Signed {
    const block = fastVotedBy(own, seen);
    return block === undefined ? TIMEOUT : keep(block);
  },

  /** Given somebody's fast vote for the block. */
  mayKeep(own: Signed, block: Block, seen: Seen): boolean {
    const voted = fastVotedBy(own, seen);
    return hasAny(own, GAVE_UP) && (voted === undefined || voted === block || this.isBeaten(voted, seen));
  },

  /** Whether it is proven that the block can have no fast certificate. */
  isBeaten(block: Block, seen: Seen): boolean {
    return this.weightAgainst(block, seen) > seen.thresholds.faulty + seen.thresholds.slack;
  },

  weightAgainst(block: Block, seen: Seen): number {
    const isEquivocators = seen.proposals[block]?.byzantineProposer === seen.equivocator;
    return weightOf(seen, TIMEOUT | (FAST_VOTES & ~fastVote(block)), isEquivocators ? seen.equivocator : undefined);
  },

  fastWeight(block: Block, seen: Seen): number {
    return weightOf(seen, fastVote(block));
  },

  /** R3: a QC. The two kinds of vote are never added up. */
  hasQuorumOfVotes(block: Block, seen: Seen): boolean {
    return Math.max(weightOf(seen, vote(block)), this.fastWeight(block, seen)) >= seen.thresholds.quorum;
  },

  /** FF9: where F = Q, a QC of fast votes is final already. */
  callsForCommitVotes(block: Block, seen: Seen): boolean {
    const { fast, quorum } = seen.thresholds;
    return this.hasQuorumOfVotes(block, seen) && (fast > quorum || this.fastWeight(block, seen) < fast);
  },

  /** A QC or KC: later blocks may build on this one. */
  isCertified(block: Block, seen: Seen): boolean {
    return this.hasQuorumOfVotes(block, seen) || weightOf(seen, keep(block)) >= seen.thresholds.quorum;
  },

  /** A CC or FC. */
  isFinal(block: Block, seen: Seen): boolean {
    return weightOf(seen, commitVote(block)) >= seen.thresholds.quorum || this.fastWeight(block, seen) >= seen.thresholds.fast;
  },

  /** A TC. */
  maySkipView(seen: Seen): boolean {
    return weightOf(seen, TIMEOUT) >= seen.thresholds.quorum;
  },
};

export type Rules = typeof RULES;

export function fastVotedBy(own: Signed, { proposals }: Seen): Block | undefined {
  const block = proposals.findIndex((_, each) => hasAny(own, fastVote(each)));
  return block === -1 ? undefined : block;
}

/** R12: whether these vote payloads hold a pair that convicts their signer. */
export function isEvidence(own: Signed, { proposals }: Seen): boolean {
  const count = (payloads: (block: Block) => Signed): number => proposals.filter((_, block) => hasAny(own, payloads(block))).length;
  if (count((block) => vote(block) | fastVote(block)) > 1 || count(commitVote) > 1) return true;
  return (hasAny(own, TIMEOUT) && hasAny(own, FAST_VOTES | COMMIT_VOTES)) || (hasAny(own, COMMIT_VOTES) && count(keep) > 0);
}
