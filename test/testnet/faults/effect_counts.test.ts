/** The files in which a node counts the effects of faults. The runtimes differ in how they write at a position. */

import t from "tap";
import { createEffectCounter, readEffectCount } from "../../../testnet/faults/effect_counts.ts";

t.test("createEffectCounter: each effect replaces the count, and a restart goes on from it", async (t) => {
  const directory = t.testdir();
  for (const expected of [12, 24]) {
    const counter = createEffectCounter(directory);
    for (let effect = 0; effect < 12; effect++) counter.count(1);
    t.equal(readEffectCount(directory, 1), expected);
    counter.close();
  }
});
