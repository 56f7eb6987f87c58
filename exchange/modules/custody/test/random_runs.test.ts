/** Seeded runs against the model of the EVM side. Seeds may be given as arguments. */

import t from "tap";
import { custody } from "../api.ts";
import { runSeed } from "../sim/random_run.ts";

t.setTimeout(600_000);

const given = process.argv.slice(2).map(Number).filter(Number.isInteger);

t.test("CU14: under reorganisations, lying providers and repairs, the contract covers the books at every step", async (t) => {
  const seen = new Set<string>();
  for (const seed of given.length > 0 ? given : [1, 3, 9, 15, 17]) {
    t.doesNotThrow(() => {
      for (const name of runSeed(seed)) seen.add(name);
    }, `seed ${seed}`);
  }
  const missed = ["diverged", ...Object.keys(custody.events)].filter((name) => !seen.has(name));
  if (given.length === 0) t.same(missed, ["ran"], "only a chain with markets has steps that run an operation");
});
