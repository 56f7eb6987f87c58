/** Closing orders, persistent triggers and brackets against the model. */

import t from "tap";
import { compareMargin } from "../sim/comparison.ts";
import { BRANCHES_OF_EXITS } from "../sim/model/branches.ts";

const OF_VERSION_3 = [
  "amendTrigger: ok",
  "amendTrigger: openSizeDiffers",
  "cancelTriggers: ok",
  "X343 amended",
  "X343 resized",
  "X343 fired",
];

t.test("X260 to X265, X340, X341, X342, X343: compareMargin: module and model are equal in every branch", async (t) => {
  const missed = new Set<string>([...BRANCHES_OF_EXITS, "moveExits: ok", ...OF_VERSION_3]);
  for (const [turn, seed] of [17, 14, 12, 19, 11, 13].entries()) {
    if (turn >= 2 && missed.size === 0) break;
    const { difference, reached } = compareMargin({ seed, operations: 5_000 });
    t.equal(difference, undefined, `seed ${seed}`);
    for (const name of reached.keys()) missed.delete(name);
  }
  t.same([...missed], []);
});
