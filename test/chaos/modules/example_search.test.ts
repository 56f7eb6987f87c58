/** The search on the example applications, with seed 1 and without a cluster: it finds their planted bugs, and none in the originals. */

import t from "tap";
import { searchApplication } from "../../../chaos/modules/application/search.ts";
import { loadChoice } from "../../../chaos/modules/choice.ts";
import { operationsOf } from "../../../chaos/modules/counterexample.ts";
import { runListedChain } from "../../../chaos/modules/probe_chain.ts";
import { checkOperationsOfSeeds } from "../../../chaos/verdict/operations.ts";
import { shrinkOperations } from "../../../simulator/shrink_operations.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { createFolder } from "../../applications/folder.ts";
import { BUGS, writeExample } from "./example_bugs.ts";

t.setTimeout(600_000);

async function search(t, variant) {
  const { modules } = await loadChoice([], { applicationFile: writeExample(createFolder(t).path, variant) });
  const application = modules.find(({ handlers }) => handlers !== undefined);
  return { modules, application, ...searchApplication(application, { seed: 1, revision: LATEST_REVISION }) };
}

t.test("DM9, DM10: without a workload, the search finds each bug that needs no opened commitment", async (t) => {
  for (const bug of BUGS.filter(({ needsWorkload }) => !needsWorkload))
    t.match((await search(t, { ...bug, hasWorkload: false })).finding, { invariant: "application" }, bug.name);
});

t.test("DM11, DB2: with a workload it finds all twelve, and at most 8 operations repeat each", async (t) => {
  for (const bug of BUGS) {
    const { modules, application, finding } = await search(t, { ...bug, hasWorkload: true });
    const { counterexample } = shrinkOperations(finding, { modules, isTimeOver: () => false });
    t.ok(operationsOf(counterexample).length <= 8, bug.name);
    t.match(runListedChain(application, counterexample).kernel.finding, { invariant: "application" });
  }
});

t.test("DM12, VD3: the examples hold, and reach each operation and each sometimes", async (t) => {
  for (const example of ["locks", "jobs", "auction"]) {
    const { application, finding, tally } = await search(t, { example, hasWorkload: true });
    const queries = Object.keys(application.state.api.queries).length > 0 ? ["queries held"] : [];
    const outcomes = checkOperationsOfSeeds(tally, [example]).map(({ name, outcome }) => `${name} ${outcome}`);
    t.same([finding, outcomes], [undefined, ["operationsSucceed held", "sometimes held", ...queries]], example);
  }
});

t.test("DM15, VD3: without its workload only the trace opens a bid, and else the verdict says how to get there", async (t) => {
  const { application, tally: traced } = await search(t, { example: "auction", hasWorkload: false });
  t.ok(traced.results["(search) auction.reveal"].ok > 0);
  const { tally } = searchApplication({ ...application, traced: undefined }, { seed: 1, revision: LATEST_REVISION });
  t.match(checkOperationsOfSeeds(tally, ["auction"]), [
    { outcome: "unchecked", isRequired: true, detail: /^(auction\.(reveal|collect),? ){2}never succeeded\. Write a workload/ },
    { outcome: "unchecked", isRequired: true, detail: /^no block reached auction\.aLeaderIsOutbid\. Write a workload/ },
  ]);
});
