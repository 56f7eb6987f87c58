/** The module against its BigInt model: on random operations, and in a simulated cluster. Each test shows what its run has reached. */

import t from "tap";
import { MIDDLE_TURNS, revisionOfTurn } from "../../../../chaos/scenario/revision_turns.ts";
import { runScenario } from "../../../../simulator/run.ts";
import "../../../../test/support/native_routines.ts";
import { findScenario, modules, readCorpusScenario } from "../../../../test/support/simulator.ts";
import { nameOf } from "../../margin/sim/invariants.ts";
import { eventsOf as marginEventsOf } from "../../margin/sim/tables.ts";
import { eventsOf } from "../sim/books.ts";
import { compareLending } from "../sim/comparison.ts";

const EVENTS = ["interestCharged", "collateralSold", "collateralSeized", "redeemed"];

t.test("X38, X39, X108 to X114: random lenders, debtors and prices give the model's results", async (t) => {
  // Seed 11 has the latest revision, and exhausts a pool (X403).
  const runs = [1, 2, 11].map((seed) => compareLending({ seed, steps: 200 }));
  t.same(
    runs.map(({ difference }) => difference),
    [undefined, undefined, undefined],
  );
  const missing = [...EVENTS, "supplied", "redemptionQueued", "posted", "loan", "overdraft"].filter(
    (name) => !runs.some(({ compared }) => compared.has(name)),
  );
  t.same(missing, []);
});

t.test("X422, X425 to X427: the same through a switch to segregated margin, after which no mixed account is left", async (t) => {
  const { difference, compared } = compareLending({ seed: 95, steps: 160 });
  t.same([difference, compared.get("mixed") > 0], [undefined, true]);
});

/** Returns the violation, and the names of lending's events and of the kinds of close-outs. */
function watch(scenario) {
  const seen = new Set<string>();
  const watched = modules.map((module) => {
    if (module.name !== "lending") return module;
    const createTestOracle = (context) => {
      const testOracle = module.createTestOracle(context);
      const follow = (block, result) => {
        const before = testOracle.books;
        const violation = testOracle.follow(block, result);
        for (const { name } of eventsOf(result)) seen.add(name);
        for (const event of marginEventsOf(result).filter(({ why }) => why === "bankrupt")) {
          const holder = testOracle.books.holders.get(nameOf(event));
          if (testOracle.books.holdingsOf(holder).length > 0) seen.add("overdraft");
          const held = before.holders.get(nameOf(event)).positions.find(({ market }) => market === event.market).size;
          if (held > event.size) seen.add("lots stay");
        }
        return violation;
      };
      return { follow };
    };
    return { ...module, createTestOracle };
  });
  return { violation: runScenario(scenario, { modules: watched }).violation, seen };
}

t.test("UP6, DM8, MC1, MC5: lending_plan_members: loans go through a crash under a plan, a state sync and a new validator", async (t) => {
  const { violation, seen } = watch(readCorpusScenario("lending_plan_members").scenario);
  t.same([violation, EVENTS.filter((name) => !seen.has(name))], [undefined, []]);
});

t.test("X400, X403: lending_crash: hedges go bankrupt and debts reach the pool's cash while a validator is killed", async (t) => {
  const { violation, seen } = watch(findScenario("lending_crash").scenario);
  t.same([violation, ["collateralSeized", "lots stay", "overdraft"].filter((name) => !seen.has(name))], [undefined, []]);
});

t.test("SC11: module and model are equal at each revision between 0 and the latest", async (t) => {
  for (const turn of MIDDLE_TURNS)
    t.equal(compareLending({ seed: 10 * turn + 1, steps: 200 }).difference, undefined, `revision ${revisionOfTurn(turn)}`);
});
