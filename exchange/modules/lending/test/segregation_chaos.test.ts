/** The chaos scenario of the switch to segregated margin. It would also pass without a mixed account, so this counts them. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { findScenario, modules } from "../../../../test/support/simulator.ts";
import { marginOf } from "../../margin/sim/tables.ts";

t.setTimeout(180_000);

t.test("X425 to X427: lending_segregation switches a venue with mixed accounts under faults, and none is left", async (t) => {
  const counts = [];
  const observed = (module) => ({
    ...module,
    createTestOracle(context) {
      const testOracle = module.createTestOracle(context);
      function follow(block, result) {
        const { lastDayMs, mixedAccounts } = marginOf(context.ledger).query("segregation", {}).output;
        if (lastDayMs > 0) counts.push({ isPast: block.timeMs >= lastDayMs, mixedAccounts });
        return testOracle.follow(block, result);
      }
      return { follow };
    },
  });
  const { scenario } = findScenario("lending_segregation");
  const { violation } = runScenario(scenario, { modules: modules.map((each) => (each.name === "lending" ? observed(each) : each)) });
  t.equal(violation, undefined);
  t.comment(counts.map(({ isPast, mixedAccounts }) => `${isPast ? "+" : ""}${mixedAccounts}`).join(" "));
  t.ok(counts.findLast(({ isPast }) => !isPast).mixedAccounts > 0);
  t.same(counts.at(-1), { isPast: true, mixedAccounts: 0 });
});
