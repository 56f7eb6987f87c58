/** Seeded thefts, each with its recovery. Seeds may be given as arguments. */

import t from "tap";
import { DOLLAR } from "../sim/chain.ts";
import { runTheft } from "../sim/theft_run.ts";

t.setTimeout(1_800_000);

const given = process.argv.slice(2).map(Number).filter(Number.isInteger);

t.test("CU27, CU29: after a theft, every honest customer gets its money out, less at most its gain since the false entry", async (t) => {
  const events = new Set<string>();
  for (const seed of given.length > 0 ? given : [1, 2, 3, 4, 5, 8]) {
    t.doesNotThrow(() => {
      const { cause, seen, ...sums } = runTheft(seed);
      for (const name of seen) events.add(name);
      t.comment(
        cause,
        Object.entries(sums)
          .map(([name, units]) => `${name} ${units / DOLLAR}`)
          .join(", "),
      );
    }, `seed ${seed}`);
  }
  const missed = [
    "alarm",
    "refunded",
    "charged",
    "forgiven",
    "ran",
    "collected",
    "released",
    "moved",
    "spotTrade",
    "perpetualTrade",
  ].filter((name) => !events.has(name));
  if (given.length === 0) t.same(missed, []);
});
