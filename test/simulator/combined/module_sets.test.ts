/** The sets of modules that `simulate --combined` draws, and its options. */

import t from "tap";
import { expandCombinedSeed } from "../../../simulator/combined/seeds.ts";
import { parseSimulateOptions } from "../../../simulator/options.ts";
import { modules } from "../../support/simulator.ts";

const namesOf = (seed: number): string[] =>
  expandCombinedSeed(seed, { modules, hasConsensus: false }).modules.genesis.map(({ name }) => name);

t.test("CM1: sets of modules differ, are closed under needs, and are complete in every fourth seed", async (t) => {
  const apis = modules.flatMap(({ state }) => state?.api ?? []);
  const all = apis
    .filter(({ name, legacy }) => !legacy && !["revision", "fastFinality", "lockers", "consortium"].includes(name))
    .map(({ name }) => name);
  const sets = Array.from({ length: 40 }, (_, seed) => namesOf(seed));
  for (const [seed, names] of sets.entries()) {
    const needed = apis.filter(({ name }) => names.includes(name)).flatMap(({ needs }) => needs.filter(({ legacy }) => !legacy));
    t.same(
      needed.map(({ name }) => name).filter((name) => !names.includes(name)),
      [],
      `seed ${seed}`,
    );
    if (seed % 4 === 1) t.same(names, [...new Set(all)]);
  }
  t.ok(new Set(sets.map(String)).size > 20);
});

t.test("parseSimulateOptions: the options of --combined go with nothing that they would ignore", async (t) => {
  const refused = [
    ["--no-consensus", /goes only with --combined/],
    ["--every-operation", /goes only with --combined/],
    ["--combined --epochs", /does not go with --epochs/],
    ["--combined --no-consensus --shrink", /--shrink needs validators/],
  ] as const;
  for (const [line, message] of refused) t.throws(() => parseSimulateOptions(line.split(" ")), message, line);
});
