/** All scenarios whose rounds are designed for fast finality. In a partition a whole group gets an FC or none of it does, and few
 *  partitions of nine instances have a group of weight F. So these rounds have large groups, and instances that receive no votes. */

import { createSpaceOfRounds } from "./picked_rounds.ts";
import type { TwinsRound } from "./scenario.ts";
import type { NumberedScenarios, SpaceShape } from "./space.ts";

export function createFastSpace({ validators, twins, rounds }: SpaceShape): NumberedScenarios {
  const all = Array.from({ length: validators + twins }, (_, instance) => instance);
  const [firstCopies, honest, secondCopies] = [all.slice(0, twins), all.slice(twins, validators), all.slice(validators)];
  const splits = honest.map((_, last) => [
    [...firstCopies, ...honest.slice(0, last + 1)],
    [...honest.slice(last + 1), ...secondCopies],
  ]);
  // Each block of a twinned leader gets one honest vote and the others time out, so both can get a no-FC proof.
  const thirds = [[...firstCopies, ...honest.slice(0, 1)], honest.slice(2), [...honest.slice(1, 2), ...secondCopies]];
  const partitions = [[all], ...splits, thirds].map((groups) => groups.filter((group) => group.length > 0));
  // Votes reach everybody, nobody, only a twin, only the first honest validator, or only those that the splits put last.
  const hearing = [all, [], [0], [twins], all.slice(validators - 1)];
  const deafSets = hearing.map((instances) => all.filter((instance) => !instances.includes(instance)));
  const choices = [...new Set([0, validators - 1])].flatMap((leader) =>
    partitions.flatMap((groups) =>
      partitions.flatMap((commitGroups) =>
        deafSets.map((deaf): TwinsRound => ({ leader, groups, commitGroups, ...(deaf.length === 0 ? {} : { deaf }) })),
      ),
    ),
  );
  return createSpaceOfRounds({ validators, twins: firstCopies }, { choices, rounds });
}
