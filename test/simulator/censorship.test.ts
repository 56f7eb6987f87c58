/** The censorship resistance of the encrypted mempool, under the simulator's checks. */

import t from "tap";
import { missedFaults, readCorpusScenario, runScenario } from "../support/simulator.ts";

t.test("SL2: the final lanes leave out no sealed transaction, whatever a censoring leader proposes", async (t) => {
  const result = runScenario(readCorpusScenario("sealed_censoring_leaders").scenario);
  t.same([result.violation, missedFaults(result)], [undefined, []]);
});
