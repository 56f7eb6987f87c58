/** The promises of docs/concepts/builders.md, against the parties that would gain by breaking it. The invariants `secrecy`, `sealedLane`,
 *  `noCensorship`, `bids`, `bonds` and `outcomes` of chaos/checks/INVARIANTS.md check each run. */

import t from "tap";
import { missedFaults, readCorpusScenario, runScenario } from "../support/simulator.ts";

t.setTimeout(600_000);

/** The run's violation, and each of its faults and strategies that had no effect. */
function problemsOf(name: string) {
  const result = runScenario(readCorpusScenario(name).scenario);
  return [result.violation ?? [], missedFaults(result)].flat();
}

t.test("B1, B3, SL2: a proposer and a builder together read nothing early, and change neither the lane nor a bid's block", async (t) => {
  t.same(problemsOf("builders_colluding_proposer"), []);
});

t.test("B2: while several blocks await execution, a builder's unsettled bids never exceed its bond", async (t) => {
  t.same(problemsOf("builders_promised_twice"), []);
});

t.test("B10: a builder that splits bundles executes no part of one that was signed as a group", async (t) => {
  t.same(problemsOf("builders_split_groups"), []);
});
