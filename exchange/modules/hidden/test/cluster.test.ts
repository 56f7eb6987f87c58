/** Hidden pools in a simulated cluster, with the real key generation and the replicas' own shares. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { findScenario, modules } from "../../../../test/support/simulator.ts";
import { HiddenTestOracle } from "../sim/test_oracle.ts";

t.setTimeout(420_000);

/** Returns the run's violation, what the model has seen, and the epochs in which sealed transactions ran. */
function run(name) {
  const testOracles = [];
  const createTestOracle = ({ ledger }) => testOracles[testOracles.push(new HiddenTestOracle(ledger)) - 1];
  const observed = modules.map((each) => (each.name === "hidden" && each.createTestOracle ? { ...each, createTestOracle } : each));
  const sealedEpochs = new Set();
  const observe = (event) => {
    if (event.type === "finalized") for (const { header } of event.blocks) if (header.sealedCount > 0) sealedEpochs.add(header.epoch);
  };
  const { violation } = runScenario(findScenario(name).scenario, { modules: observed, observers: [observe] });
  return { violation, reached: testOracles[0].reached, sealedEpochs };
}

t.test("HO13, MK40, MK42: activated by a plan, pools go through a state sync, a resharing and a fresh key", async (t) => {
  const { violation, reached } = run("hidden_state_sync");
  t.equal(violation, undefined);
  for (const step of ["auctionEnded settled", "sizeOpened", "poolRetired keyReplaced"]) t.ok(reached.has(step), step);
});

t.test("HO10: beside sealed traffic, an opening that false shares hold up is finished by the next validators", async (t) => {
  const { violation, reached, sealedEpochs } = run("auction_epoch");
  t.equal(violation, undefined);
  for (const step of ["falseMessage", "settledInLaterSharing"]) t.ok(reached.has(step), step);
  t.ok(sealedEpochs.size >= 2, "sealed transactions run before and after the change");
});

t.test("HO31: a midpoint auction through a jump of the price is void, and a later one crosses", async (t) => {
  const { violation, reached } = run("midpoint_jump");
  t.equal(violation, undefined);
  for (const step of ["auctionEnded notOpened", "crossed", "auctionEnded settled"]) t.ok(reached.has(step), step);
});

t.test("HO45, HO46: of two held pools, one is wound up although it is retired twice, and one ends at the named price", async (t) => {
  const { violation, reached } = run("hidden_scripted_endings");
  t.equal(violation, undefined);
  for (const step of ["poolRetired heldAtEdge", "claimed", "poolRetired noValue"]) t.ok(reached.has(step), step);
});
