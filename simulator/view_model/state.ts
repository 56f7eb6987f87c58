/** The state of one view: what each validator has signed in it, as a set of bits. */

/** The index of one of the blocks that are proposed in the view. */
export type Block = number;
export type Signed = number;

export const BLOCK_NAMES = ["A", "B", "C"] as const;

export const TIMEOUT = 1;
/** Recorded, and never sent. */
export const GAVE_UP = 2;
/** Set from the start on a validator that takes no block for valid. */
export const CANNOT_EVALUATE = 4;

export const vote = (block: Block): Signed => 8 << (4 * block);
export const fastVote = (block: Block): Signed => 16 << (4 * block);
export const commitVote = (block: Block): Signed => 32 << (4 * block);
export const keep = (block: Block): Signed => 64 << (4 * block);

const ofAllBlocks = (payload: (block: Block) => Signed): Signed => BLOCK_NAMES.reduce((all, _, block) => all | payload(block), 0);

export const VOTES = ofAllBlocks(vote);
export const FAST_VOTES = ofAllBlocks(fastVote);
export const COMMIT_VOTES = ofAllBlocks(commitVote);
export const KEEPS = ofAllBlocks(keep);

export const hasAny = (signed: Signed, payloads: Signed): boolean => (signed & payloads) !== 0;

/** The vote payloads in `signed`, as in "Vote(A), Timeout". */
export function describeVotePayloads(signed: Signed): string {
  const kinds = Object.entries({ Vote: vote, FastVote: fastVote, CommitVote: commitVote, Keep: keep });
  const names = kinds.flatMap(([kind, payload]) =>
    BLOCK_NAMES.flatMap((name, block) => (hasAny(signed, payload(block)) ? [`${kind}(${name})`] : [])),
  );
  return [...names, ...(hasAny(signed, TIMEOUT) ? ["Timeout"] : [])].join(", ");
}

export interface Thresholds {
  /** f: the most weight that may be Byzantine. */
  readonly faulty: number;
  /** Q = W − f. */
  readonly quorum: number;
  /** p: the weight that a fast certificate may lack. */
  readonly slack: number;
  /** F = W − p. */
  readonly fast: number;
}

export interface Proposal {
  /** Undefined for an honest proposer, who signs no other header in the view. */
  readonly byzantineProposer: number | undefined;
  /** Whether validators may take it for a fast block. Each decides for itself, since that can depend on what it holds. */
  readonly mayBeFast: boolean;
}

/** The signatures that a validator can have seen. */
export interface Seen {
  readonly weights: readonly number[];
  readonly thresholds: Thresholds;
  readonly proposals: readonly Proposal[];
  /** By validator. */
  readonly signed: readonly Signed[];
  /** The validator that is known to have signed two headers. */
  readonly equivocator: number | undefined;
}

/** The weight of those who signed any of `ballots`. Each counts once, and `also` counts in any case. */
export function weightOf({ weights, signed }: Seen, payloads: Signed, also?: number): number {
  let sum = 0;
  for (let validator = 0; validator < weights.length; validator++) {
    if (validator === also || hasAny(signed[validator] ?? 0, payloads)) sum += weights[validator] ?? 0;
  }
  return sum;
}
