/** Perpetuals in a simulated cluster. The test watches the auditor's ledger, to show that the scenario reaches what it is meant to. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { modules, readCorpusScenario } from "../../../../test/support/simulator.ts";
import { eventsOf } from "../sim/tables.ts";

t.test(
  "DM8, MC1, MC4, MC5: margin_plan_members: every step of a liquidation happens, under a plan, restarts and a new validator",
  async (t) => {
    const seen = new Set<string>();
    const watched = modules.map((module) => {
      if (module.name !== "margin") return module;
      const createTestOracle = (context) => {
        const testOracle = module.createTestOracle(context);
        const follow = (block, result) => {
          for (const event of eventsOf(result)) seen.add(event.name === "positionClosed" ? event.why : event.name);
          return testOracle.follow(block, result);
        };
        return { follow };
      };
      return { ...module, createTestOracle };
    });
    const { violation } = runScenario(readCorpusScenario("margin_plan_members").scenario, { modules: watched });
    t.equal(violation, undefined);
    const wanted = ["contractOpened", "called", "liquidating", "takeover", "bankrupt", "deleveraged"];
    t.same(
      wanted.filter((name) => !seen.has(name)),
      [],
    );
  },
);
