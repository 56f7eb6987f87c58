/** Channels in simulated clusters. The scenarios would also pass without a dispute, so this counts what happened in them. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { findScenario, modules } from "../../../../test/support/simulator.ts";

t.setTimeout(360_000);

/** Returns the violation, and in how many channels a state was overruled and money was collected. */
function run(name) {
  const seen = { overruled: new Set(), collected: new Set() };
  const counted = (state) => ({
    ...state,
    create(context) {
      const emit = { ...context.emit };
      for (const [event, channels] of Object.entries(seen))
        emit[event] = (fields) => {
          channels.add(fields.channel);
          context.emit[event](fields);
        };
      return state.create({ ...context, emit });
    },
  });
  const observed = modules.map((each) => (each.name === "channels" ? { ...each, state: counted(each.state) } : each));
  const { violation } = runScenario(findScenario(name).scenario, { modules: observed });
  return { violation, overruled: seen.overruled.size, collected: seen.collected.size };
}

for (const [name, title] of [
  ["channels_state_sync", "CH10: activated by a plan, disputes equal the model's through a state sync and a change of validators"],
  ["channels_halt", "CH10: a halt of three periods ends no period"],
  ["channels_rent_fees", "CH10: beside rent and fees, the module holds exactly what its records say"],
]) {
  t.test(title, async (t) => {
    const { violation, overruled, collected } = run(name);
    t.equal(violation, undefined);
    t.ok(overruled >= 2 && collected >= 2, `${overruled} channels with an overruled state, ${collected} paid out`);
  });
}
