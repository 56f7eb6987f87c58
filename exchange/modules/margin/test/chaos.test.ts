/** The chaos scenarios of perpetuals in the simulator. They would also pass without a trade, so this counts what happened in them. */

import { existsSync } from "node:fs";
import t from "tap";
import { readPriceFile } from "../../../../node/config/price_file.ts";
import { pointAt } from "../../../../node/config/price_table.ts";
import { runScenario } from "../../../../simulator/run.ts";
import { findScenario, modules } from "../../../../test/support/simulator.ts";
import { vectorPath } from "../../../../test/support/vectors.ts";
import { eventsOf } from "../sim/tables.ts";

t.setTimeout(180_000);

/** Returns the violation, the versions of the active modules at the end, margin's totals, and how triggers changed. */
function run(scenario) {
  const ledgers = [];
  const changes = new Set();
  const observed = (module) => ({
    ...module,
    createTestOracle(context) {
      ledgers.push(context.ledger);
      const testOracle = module.createTestOracle(context);
      function follow(block, result) {
        for (const event of eventsOf(result)) if (event.name === "triggerUpdated") changes.add(event.change);
        return testOracle.follow(block, result);
      }
      return { ...testOracle, follow };
    },
  });
  const { violation } = runScenario(scenario, { modules: modules.map((each) => (each.name === "margin" ? observed(each) : each)) });
  const active = ledgers[0].modules.active.filter(({ api }) => api.name !== "revision");
  const totals = active.at(-1).query("totals", {}).output.assets[0];
  return { violation, active: active.map(({ api, fromHeight }) => [api.name, api.version, fromHeight > 0]), totals, changes };
}

/** POL from 21:10 UTC on, with 80 s for each second. Undefined without the vectors. */
async function recordedPrices() {
  const file = vectorPath("markets/crash-2025-10-10-seconds.csv.gz");
  if (!existsSync(file)) return undefined;
  const series = (await readPriceFile(file)).series("pol_binance");
  return Array.from({ length: 15 }, (_, second) => pointAt(series, 40 * 60_000 + 80_000 * Math.max(0, second - 1)).price);
}

t.test("MC1, MC4, MC5: margin_crash, with the prices of 10 October 2025 where they are present", async (t) => {
  const { scenario } = findScenario("margin_crash");
  const prices = await recordedPrices();
  // At 80 times its speed the recorded fall is a far jump, which waits from revision 2 on (X281).
  const recorded = prices === undefined ? [] : [{ ...scenario, revision: 1, modules: { ...scenario.modules, prices } }];
  for (const { violation, totals } of [scenario, ...recorded].map(run)) {
    t.comment(JSON.stringify(totals));
    t.equal(violation, undefined);
    t.ok(totals.bankrupt > 0 && totals.deleveraged > 0, "the crash reaches the funds and the other side");
  }
});

t.test("UP11: margin_upgrade activates all four modules with one plan, and accounts are liquidated afterwards", async (t) => {
  const { violation, active, totals } = run(findScenario("margin_upgrade").scenario);
  t.comment(JSON.stringify(totals));
  t.equal(violation, undefined);
  t.same(active, [
    ["markets", 2, true],
    ["venue", 2, true],
    ["oracles", 2, true],
    ["margin", 5, true],
  ]);
  t.ok(totals.liquidated + totals.takenOver > 0);
});

t.test("X340, X343: margin_amendments reaches version 3 under restarts, and stops are amended and end", async (t) => {
  const { violation, active, changes } = run(findScenario("margin_amendments").scenario);
  t.equal(violation, undefined);
  t.same(active.at(-1), ["margin", 3, true]);
  t.same(
    ["placed", "amended", "ended"].filter((change) => !changes.has(change)),
    [],
  );
});
