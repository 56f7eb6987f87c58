/** A consortium in the simulator, with an application that reads its parameters and its members (OG8). */

import { join } from "node:path";
import t from "tap";
import { loadChoice, withChosen } from "../../../chaos/modules/choice.ts";
import { findChoiceError } from "../../../chaos/modules/declared.ts";
import { createTally } from "../../../chaos/modules/tally.ts";
import { scenario as buildScenario } from "../../../chaos/scenario/build.ts";
import { readScenarioFile } from "../../../chaos/scenario/read_file.ts";
import { runScenario } from "../../../simulator/run.ts";
import { MODULES } from "../../../test/support/modules.ts";

const applicationFile = join(import.meta.dirname, "../../../test/support/consortium_application.ts");
const choice = await loadChoice(MODULES, { applicationFile, moduleName: "consortium" });

t.test("OG8: a fifth organisation joins and a founder is removed, and every result is the model's", async (t) => {
  const { scenario } = readScenarioFile(join(import.meta.dirname, "../sim/library/consortium.yaml"));
  const tally = createTally();
  const { violation } = runScenario(withChosen(scenario, choice), { modules: choice.modules, tally });
  t.equal(violation, undefined);
  t.match(JSON.stringify(tally.summary()), /board\.strike/);
});

t.test("OG8: a scenario that needs money is refused", async (t) => {
  const scenario = withChosen(buildScenario("paid", { builders: [{}] }).build(), choice);
  t.equal(findChoiceError(scenario, choice.modules), "a consortium does not go with builders");
});
