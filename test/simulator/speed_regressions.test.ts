/** Combined attacks that once slowed the chain beyond the limits of UA3. Each scenario's opening comment explains it. */

import t from "tap";
import { missedFaults, readCorpusScenario, runScenario } from "../support/simulator.ts";

t.setTimeout(600_000);

for (const [rule, name] of [
  ["LT5", "withheld_parents"],
  ["LT5", "silent_list_author"],
  ["FF7", "withheld_fast_body"],
  ["O6", "late_opener"],
]) {
  t.test(`${rule}: ${name} keeps the chain within the limits`, async (t) => {
    const result = runScenario(readCorpusScenario(name).scenario);
    t.same([result.violation, missedFaults(result)], [undefined, []]);
    t.ok(result.speed.ratios.blocks < 0.9, "the attack has an effect");
  });
}

t.test("LT8: withheld_from_distant costs no honest leader a tenth of its share", async (t) => {
  const result = runScenario(readCorpusScenario("withheld_from_distant").scenario);
  t.same([result.violation, missedFaults(result)], [undefined, []]);
  t.ok(result.speed.leader.ratio > 0.9);
});
