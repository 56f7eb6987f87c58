/** Validator sets change on the simulated cluster, while members crash, sleep and do not hear each other. */

import t from "tap";
import { verdictOf } from "../../../chaos/verdict/verdict.ts";
import { EPOCH_CATALOG } from "../../../simulator/epochs/catalog.ts";
import { modules } from "../../support/simulator.ts";

t.test("E5, E6, E7, E8, E9, E10, E11, E12, E35: playEpochScenario: one chain, whatever happens around the end of an epoch", async (t) => {
  for (const scenario of EPOCH_CATALOG) {
    const result = await scenario.run(modules);
    t.same([result.violation, verdictOf(result).outcome], [undefined, "held"], `${scenario.name}: ${scenario.about}`);
  }
});
