/** Namespaces in simulated clusters. The scenarios would also pass without an entry, so this counts what happened in them. */

import t from "tap";
import { runScenario } from "../../../simulator/run.ts";
import { findScenario, modules } from "../../../test/support/simulator.ts";

t.setTimeout(120_000);

/** Returns the violation, and how many entries the validator with the most has appended. */
function run(name) {
  let entries = 0;
  const counted = (state) => ({
    ...state,
    create(context) {
      const appended = (event, data) => {
        entries = Math.max(entries, event.index + 1);
        context.emit.appended(event, data);
      };
      return state.create({ ...context, emit: { ...context.emit, appended } });
    },
  });
  const observed = modules.map((each) => (each.name === "namespaces" ? { ...each, state: counted(each.state) } : each));
  return { violation: runScenario(findScenario(name).scenario, { modules: observed }).violation, entries };
}

for (const [name, title] of [
  ["namespaces_state_sync", "SQ8: activated by a plan, bundles equal the model's through a state sync and a change of validators"],
  ["namespaces_rent_fees", "SQ8: beside rent and fees, entries are whole bundles and hash to their heads"],
]) {
  t.test(title, async (t) => {
    const { violation, entries } = run(name);
    t.equal(violation, undefined);
    t.ok(entries >= 10, `${entries} entries in one namespace`);
  });
}
