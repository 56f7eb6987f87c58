/** Isolated contracts and both kinds of margin against the model. */

import t from "tap";
import { compareMargin } from "../sim/comparison.ts";
import { BRANCHES_OF_PRODUCTS } from "../sim/model/branches.ts";

const RESULTS = [
  ...["ok", "badLastDay", "alreadySegregated"].map((result) => `segregateMargin: ${result}`),
  "openIsolatedContract: ok",
  ...["placeTrigger", "takeOver"].map((name) => `${name}: otherProduct`),
];

t.test(
  "X420, X421, X423 to X425, X427: compareMargin: module and model are equal, also through a switch and a change of tick",
  async (t) => {
    const missed = new Set<string>([...BRANCHES_OF_PRODUCTS, ...RESULTS, "setTick: ok"]);
    for (const [turn, seed] of [93, 94, 91, 95, 97, 99].entries()) {
      if (turn >= 2 && missed.size === 0) break;
      const { difference, reached } = compareMargin({ seed, operations: 5_000 });
      t.equal(difference, undefined, `seed ${seed}`);
      for (const name of reached.keys()) missed.delete(name);
    }
    t.same([...missed], []);
  },
);
