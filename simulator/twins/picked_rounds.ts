/** All scenarios whose rounds come from a short list, designed for an epoch boundary of four validators with one twin. Few partitions of
 *  six instances contain a quorum, so a uniform sample seldom builds a tail block and never certifies two closing blocks. Letters name
 *  the schedules of `../epochs/catalog.ts`. */

import { assert } from "../../types/assert.ts";
import type { TwinsCast, TwinsRound } from "./scenario.ts";
import type { NumberedScenarios } from "./space.ts";

/** 0 and 4 are the twins, 1 and 2 stay, 3 leaves, 5 joins. */
const WHOLE = [[0, 1, 2, 3, 4, 5]];
const APART = [[0], [1], [2], [3], [4], [5]];
/** A quorum of the old set and not of the new one, and the other way round. */
const OLD_SIDE = [
  [0, 1, 3],
  [2, 4, 5],
];

const NETWORKS: readonly Omit<TwinsRound, "leader">[] = [
  { groups: WHOLE },
  // A QC and no CC: a tail block follows.
  { groups: WHOLE, commitGroups: APART },
  // (a), (c): some of the old set have the proof, including the leaving member.
  { groups: WHOLE, commitGroups: OLD_SIDE },
  { groups: OLD_SIDE },
  // (d): the next set has the proof, while one twin and the leaving member keep building.
  {
    groups: WHOLE,
    commitGroups: [
      [0, 1, 2, 5],
      [3, 4],
    ],
  },
  // (b): one instance gets a QC and the others a TC; that one is a twin or the leaving member.
  { groups: WHOLE, deaf: [1, 2, 3, 4, 5] },
  { groups: [[0, 1, 3], [2], [4, 5]], commitGroups: WHOLE, deaf: [0, 1] },
  // The holders of that QC are cut off, and the others close the epoch without it.
  {
    groups: [
      [0, 3],
      [1, 2, 4, 5],
    ],
  },
  {
    groups: [
      [0, 1, 2],
      [3, 4, 5],
    ],
    commitGroups: APART,
  },
];

/** The twins, and one that stays. */
const LEADERS = [0, 1];
const ROUNDS = LEADERS.flatMap((leader) => NETWORKS.map((network): TwinsRound => ({ leader, ...network })));

export function createPickedSpace({ rounds, boundary }: { readonly rounds: number; readonly boundary: number }): NumberedScenarios {
  return createSpaceOfRounds({ validators: 4, twins: [0], boundary }, { choices: ROUNDS, rounds });
}

/** All sequences of so many rounds out of `choices`. */
export function createSpaceOfRounds(
  cast: TwinsCast,
  { choices, rounds }: { readonly choices: readonly TwinsRound[]; readonly rounds: number },
): NumberedScenarios {
  const base = BigInt(choices.length);
  const total = base ** BigInt(rounds);
  return {
    total,
    scenarioAt(index) {
      assert(index >= 0n && index < total, "a scenario's number is below their total");
      const digits = Array.from({ length: rounds }, (_, round) => Number((index / base ** BigInt(round)) % base));
      return { type: "twins", ...cast, rounds: digits.map((digit) => choices[digit] as TwinsRound) };
    },
  };
}
