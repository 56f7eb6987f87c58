/** The module against its BigInt model: on random operations, and in a simulated cluster. Each test shows what its run has reached. */

import t from "tap";
import { runScenario } from "../../../simulator/run.ts";
import { MIDDLE_TURNS, revisionOfTurn } from "../../../simulator/scenario/revision_turns.ts";
import "../../../test/support/native_routines.ts";
import { modules, readCorpusScenario } from "../../../test/support/simulator.ts";
import { eventsOf } from "../sim/books.ts";
import { compareLending } from "../sim/comparison.ts";

const EVENTS = ["interestCharged", "collateralSold", "collateralSeized", "redeemed"];

t.test("X38, X39, X108 to X114: random lenders, debtors and prices give the model's results", async (t) => {
  // Seed 11 has the latest revision, and seizes two accounts in one block (X131).
  const runs = [1, 2, 11].map((seed) => compareLending({ seed, steps: 200 }));
  t.same(
    runs.map(({ difference }) => difference),
    [undefined, undefined, undefined],
  );
  const missing = [...EVENTS, "supplied", "redemptionQueued", "posted", "loan"].filter(
    (name) => !runs.some(({ compared }) => compared.has(name)),
  );
  t.same(missing, []);
});

t.test("UP6, DM8, MC1, MC5: lending_plan_members: loans go through a crash under a plan, a state sync and a new validator", async (t) => {
  const seen = new Set<string>();
  const watched = modules.map((module) => {
    if (module.name !== "lending") return module;
    const createTestOracle = (context) => {
      const testOracle = module.createTestOracle(context);
      const follow = (block, result) => {
        for (const { name } of eventsOf(result)) seen.add(name);
        return testOracle.follow(block, result);
      };
      return { follow };
    };
    return { ...module, createTestOracle };
  });
  const { violation } = runScenario(readCorpusScenario("lending_plan_members").scenario, { modules: watched });
  t.equal(violation, undefined);
  t.same(
    EVENTS.filter((name) => !seen.has(name)),
    [],
  );
});

t.test("SC11: module and model are equal at each revision between 0 and the latest", async (t) => {
  for (const turn of MIDDLE_TURNS)
    t.equal(compareLending({ seed: 10 * turn + 1, steps: 200 }).difference, undefined, `revision ${revisionOfTurn(turn)}`);
});
