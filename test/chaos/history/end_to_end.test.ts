/** The scenario `consistency` on real validators. Its clients run in this process, so a planted bug reaches their SDK. */

import t from "tap";
import { readCases } from "../../../cli/chaos/cases.ts";
import { parseChaosOptions } from "../../../cli/chaos/options.ts";
import { runCase } from "../../../cli/chaos/run_case.ts";
import { OWN_RUNTIME } from "../../../command/runtimes.ts";
import { modules } from "../../support/simulator.ts";

t.setTimeout(600_000);

t.test("CF11, CF12, CF13, CL15: clients that fail over under faults keep the consistency model", { timeout: 600_000 }, async (t) => {
  const options = { ...parseChaosOptions(["--scenario", "consistency"], OWN_RUNTIME).options, modules, chosen: [] };
  const { signal } = new AbortController();
  const output = { say() {}, live() {}, event() {} };
  const { result, history } = await runCase(readCases(options)[0], options, { output, signal, healNow: signal });
  const { outcome, checks, faults } = result.verdict;
  t.same([result.violations, outcome], [[], "held"]);
  const held = checks.flatMap((check) => (check.outcome === "held" ? check.name : []));
  for (const name of ["linearizableWrites", "readYourWrites", "monotonicReads"]) t.ok(held.includes(name), name);
  t.has(faults.at(-1), { unit: "failovers", isOptional: false });
  t.match(history, /:type :fail, .*:error :higher/, "the writers have competed");
});
