/** Quorum arithmetic of the checkers, in exact integers and from the definition alone: a quorum weighs strictly more than two
 *  thirds of everything. Shares no line with types/votes/validator_set.ts, so that a mistake there is not repeated here. */

import type { Certificate } from "../../types/votes/vote.ts";

export interface Quorum {
  readonly count: number;
  readonly total: number;
  weightOf(validators: Iterable<number>): number;
  isQuorum(weight: number): boolean;
  /** At least a third of the total weight, which conflicting finality must be attributable to. */
  isThird(weight: number): boolean;
  /** FF3: enough fast votes for an FC. */
  isFast(weight: number): boolean;
  /** Every quorum of fast votes is an FC. */
  readonly isEveryQuorumFast: boolean;
  /** FF5: so much weight against a block that it cannot have an FC. */
  isBeating(weight: number): boolean;
  /** Whether a certificate is a CC or an FC, by its kind and weight. */
  provesFinality(certificate: Certificate): boolean;
  /** The validators that a bitfield names, in its order; undefined when it names somebody who is no member. */
  signersOf(bits: Uint8Array): readonly number[] | undefined;
}

/** `seats`: the node number for each bit of a bitfield; by default the bit's index. */
export function createQuorum(weights: readonly number[], seats?: readonly number[]): Quorum {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const least = Number((2n * BigInt(total)) / 3n) + 1;
  const third = Number((BigInt(total) + 2n) / 3n);
  const faulty = total - least;
  // Inactive validators weigh 0.
  const lightest = Math.min(...weights.filter((weight) => weight > 0));
  const slack = Math.min(faulty, total % 3 === 0 ? lightest + 1 : lightest);
  const quorum: Quorum = {
    count: weights.length,
    total,
    weightOf(validators) {
      let weight = 0;
      for (const validator of validators) weight += weights[validator] ?? 0;
      return weight;
    },
    isQuorum: (weight) => weight >= least,
    isThird: (weight) => weight >= third,
    isFast: (weight) => weight >= total - slack,
    isEveryQuorumFast: slack === faulty,
    isBeating: (weight) => weight > faulty + slack,
    provesFinality: ({ ballot: { kind }, signers }) =>
      kind === "commit" || (kind === "fastVote" && quorum.isFast(quorum.weightOf(quorum.signersOf(signers) ?? []))),
    signersOf(bits) {
      const signers: number[] = [];
      for (let byte = 0; byte < bits.length; byte++) {
        let rest = bits[byte] as number;
        for (let bit = 0; rest !== 0; bit++, rest >>>= 1) if (rest % 2 === 1) signers.push(8 * byte + bit);
      }
      const last = signers.at(-1);
      if (last !== undefined && last >= (seats ?? weights).length) return undefined;
      return seats === undefined ? signers : signers.map((validatorIndex) => seats[validatorIndex] as number);
    },
  };
  return quorum;
}

/** Do these validators, each named once, weigh a quorum? */
export function isQuorumOf(validators: Iterable<number>, weights: readonly number[]): boolean {
  const quorum = createQuorum(weights);
  return quorum.isQuorum(quorum.weightOf(new Set(validators)));
}
