/** The thresholds of fast finality, and what each kind of certificate proves (FF3, FF8). */

import { isQuorum, type ValidatorSetContext, weightOfSigners } from "./validator_set.ts";
import type { Certificate, VoteKind } from "./vote.ts";

/** FF1, FF14: a block whose executed height reaches another multiple of this is ordinary, so it or a descendant gets a CC. */
export const ORDINARY_HEIGHTS_APART = 16;

/** Weights. */
export interface Thresholds {
  /** f: the most that may be Byzantine. */
  readonly faulty: number;
  /** p: the most that an FC may lack. With more, two blocks of one view could both lack a no-FC proof (FF5). */
  readonly slack: number;
  /** Q = W − f. */
  readonly quorum: number;
  /** F = W − p. */
  readonly fast: number;
}

/** The part of a `ValidatorSetContext` that thresholds depend on. */
interface Weights {
  readonly set: { readonly validators: readonly { readonly weight: number }[] };
  readonly totalWeight: number;
}

export function thresholdsOf({ set, totalWeight }: Weights): Thresholds {
  const faulty = Math.floor((totalWeight - 1) / 3);
  const smallest = set.validators.reduce((least, { weight }) => Math.min(least, weight), totalWeight);
  const slack = Math.min(faulty, smallest + (totalWeight % 3 === 0 ? 1 : 0));
  return { faulty, slack, quorum: totalWeight - faulty, fast: totalWeight - slack };
}

/** FF3: is this a CC or an FC under the set of its epoch? The caller verifies the signature. */
export function provesFinality({ ballot, signers }: Pick<Certificate, "ballot" | "signers">, validators: ValidatorSetContext): boolean {
  if (!isFinalityKind(ballot.kind)) return false;
  const weight = weightOfSigners(validators.set, signers);
  return ballot.kind === "commit" ? isQuorum(weight, validators.totalWeight) : weight >= thresholdsOf(validators).fast;
}

/** A certificate of this kind proves finality if it has enough weight. For code that has no validator set. */
export const isFinalityKind = (kind: VoteKind | undefined): boolean => kind === "commit" || kind === "fastVote";

/** FF2: a quorum of this kind is a QC. */
export const isVoteKind = (kind: VoteKind | undefined): boolean => kind === "vote" || kind === "fastVote";

/** A QC or KC, which justifies a child of its block. */
export const isParentKind = (kind: VoteKind | undefined): boolean => isVoteKind(kind) || kind === "keep";

/** The kinds that releases without fast finality cannot decode. */
export const isFastKind = (kind: VoteKind | undefined): boolean => kind === "fastVote" || kind === "keep";
