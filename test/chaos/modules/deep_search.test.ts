/** The search without a workload, on bugs of 5 to 8 steps. */

import t from "tap";
import { Corpus } from "../../../chaos/modules/application/corpus.ts";
import { searchApplication } from "../../../chaos/modules/application/search.ts";
import { loadChoice } from "../../../chaos/modules/choice.ts";
import { operationsOf } from "../../../chaos/modules/counterexample.ts";
import { runListedChain } from "../../../chaos/modules/probe_chain.ts";
import { shrinkOperations } from "../../../simulator/shrink_operations.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { createFolder } from "../../applications/folder.ts";
import { DEEP_BUGS, writeDeep } from "./deep/bugs.ts";

t.setTimeout(900_000);

async function search(t, variant, seeds: number) {
  const { modules } = await loadChoice([], { applicationFile: writeDeep(createFolder(t).path, variant) });
  const application = modules.find(({ handlers }) => handlers !== undefined);
  let corpus = new Corpus();
  let finding: unknown;
  for (let seed = 1; seed <= seeds && finding === undefined; seed++)
    ({ finding, corpus } = searchApplication(application, { seed, revision: LATEST_REVISION }, { corpus, blocksMax: 20_000 }));
  return { modules, application, finding };
}

t.test("DM10, DB2: four seeds find at least 11 of the 12 bugs, and about as many operations as a bug needs repeat it", async (t) => {
  const missed = [];
  for (const bug of DEEP_BUGS) {
    const { modules, application, finding } = await search(t, bug, 4);
    if (finding === undefined) missed.push(bug.name);
    if (finding === undefined) continue;
    const { counterexample } = shrinkOperations(finding, { modules, isTimeOver: () => false });
    const spare = operationsOf(counterexample).length - bug.steps.split(" ").length;
    t.ok(spare >= 0 && spare <= 4, `${bug.name}: ${spare} spare operations`);
    t.match(runListedChain(application, counterexample).kernel.finding, { invariant: "application" });
  }
  t.ok(missed.length <= 1, `missed: ${missed}`);
});

t.test("DM10: without a bug, the three applications have no finding", async (t) => {
  for (const application of ["treasury", "loans", "tickets"])
    t.equal((await search(t, { application }, 1)).finding, undefined, application);
});
