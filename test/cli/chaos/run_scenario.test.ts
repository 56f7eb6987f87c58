/** What `runScenario` makes of its options, before it starts anything. */

import t from "tap";
import { prepareScenario } from "../../../cli/chaos/run_scenario.ts";

const clients = [async () => undefined];
const example = (name: string): URL => new URL(`../../../examples/${name}`, import.meta.url);

t.test("CF21, CF22: a scenario is a name, a file or an object, and beside clients it has no random operations", async (t) => {
  const own = { application: example("names.ts"), builder: example("../exchange/examples/builder.ts"), seed: 7 };
  for (const scenario of ["all_killed", { version: 1, modules: { perSecond: 9 } }]) {
    const { each } = await prepareScenario({ scenario, clients, ...own });
    t.has(each.scenario, { seed: 7, modules: { perSecond: 0, genesis: [{ name: "names" }] }, workload: { hasOutsideClients: true } });
    t.match(each.scenario.builders, { length: 1, 0: { file: /builder\.ts$/ } });
  }
  const { each } = await prepareScenario({ scenario: example("names_scenario.yaml"), application: own.application });
  t.ok(each.scenario.modules.perSecond > 0);
});

t.test("CF22: bad options are refused", async (t) => {
  const cases = [
    [{ scenario: undefined }, /needs a scenario/],
    [{ scenario: "halfs" }, /halves/],
    [{ scenario: { version: 1, validators: -1 } }, /the object is no scenario:\n {2}validators/],
    [{ scenario: { version: 1, protocol: { ledgerMs: [1, 2] } } }, /cannot run on real processes/],
    [{ checker: {} }, /no option "checker".*checkers/],
    [{ checkers: {} }, /checkers goes with clients/],
    [{ clients: 4 }, /a list of 1 to 64 functions/],
    [{ clients: new Array(2) }, /a list of 1 to 64 functions/],
    [{ clients, checkers: () => ({ checked: 1 }) }, /a function for each name/],
    [{ clients, callDeadlineMs: 0 }, /callDeadlineMs must be a whole number/],
    [{ clients, scenario: "consistency" }, /has clients of its own/],
    [{ clients, scenario: "too_many_traitors" }, /expect: break/],
    [{ seed: -1 }, /^seed takes a whole number/],
    [{ application: {} }, /validators load files themselves/],
    [{ keep: "yes" }, /true or false/],
  ];
  for (const [options, message] of cases) await t.rejects(prepareScenario({ scenario: "halves", ...options }), { code: "usage", message });
});
