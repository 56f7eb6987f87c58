/** Findings in an SQL application, whose `attach` may carry 40,000 bytes. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { searchApplication } from "../../../chaos/modules/application/search.ts";
import { loadChoice, withChosen } from "../../../chaos/modules/choice.ts";
import { operationsOf } from "../../../chaos/modules/counterexample.ts";
import { runProbe } from "../../../chaos/modules/probe.ts";
import { scenario } from "../../../chaos/scenario/build.ts";
import { shrinkOperations } from "../../../simulator/shrink_operations.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { createFolder } from "../../applications/folder.ts";

const ROOT = new URL("../../../", import.meta.url);

t.setTimeout(120_000);

t.test("DB1, DB2: a document that outlives its permit shrinks to three operations, whether drawn or searched", async (t) => {
  const applicationFile = join(createFolder(t).path, "permits.mts");
  const source = readFileSync(new URL("examples/permits.ts", ROOT), "utf8").replaceAll('"../scripts/', `"${ROOT}scripts/`);
  writeFileSync(applicationFile, source.replace(" REFERENCES permits ON DELETE CASCADE", ""));
  const choice = await loadChoice([], { applicationFile });
  const { modules } = choice;
  const application = modules.find(({ handlers }) => handlers !== undefined);
  const drawn = runProbe(withChosen(scenario("calm", { seed: 1 }).build(), choice), modules).violation;
  for (const finding of [drawn, searchApplication(application, { seed: 1, revision: LATEST_REVISION }).finding]) {
    const shrunk = shrinkOperations(finding, { modules, isTimeOver: () => false });
    t.same(
      operationsOf(shrunk.counterexample).map(({ operation }) => operation),
      ["issue", "attach", "revoke"],
    );
    t.match(runProbe(shrunk.scenario, modules).violation, { detail: /documentsHavePermits/ });
  }
});
