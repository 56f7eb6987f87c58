/** An announcement that comes due in a halt of a simulated cluster. The test watches the auditor's ledger for the final mark. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { modules, readCorpusScenario } from "../../../../test/support/simulator.ts";
import { eventsOf } from "../sim/tables.ts";

t.setTimeout(180_000);

t.test("X501: margin_scripted_halt: the contract passes a grace period, and settles at the price from after the halt", async (t) => {
  const seen: string[] = [];
  const watch = (module) => (context) => {
    const testOracle = module.createTestOracle(context);
    const follow = (block, result) => {
      for (const { name, status = "settled", market, mark } of eventsOf(result))
        if (market === 1 && (name === "statusChanged" || name === "contractSettled")) seen.push(`${status} ${mark}`);
      return testOracle.follow(block, result);
    };
    return { follow };
  };
  const watched = modules.map((module) => (module.name === "margin" ? { ...module, createTestOracle: watch(module) } : module));
  const { violation } = runScenario(readCorpusScenario("margin_scripted_halt").scenario, { modules: watched });
  t.equal(violation, undefined);
  t.same(seen.slice(-4), ["grace 10000", "live 9200", "settling 9200", "settled 9200"]);
});
