/** A worker thread of `sealstone simulate`, which runs seeds beside the main thread (SIM12). */

import { loadStrategyFiles } from "../chaos/byzantine/strategy_files.ts";
import { loadChoice } from "../chaos/modules/choice.ts";
import { MODULES } from "../modules/index.ts";
import { serveJobs } from "../simulator/job_threads.ts";
import { type CasePlan, runCase } from "../simulator/sweep_cases.ts";

await serveJobs(async (plan: CasePlan) => {
  const loaded = { ...plan, ...(await loadChoice(MODULES, plan)) };
  await loadStrategyFiles(plan.written);
  return (index) => runCase(loaded, index);
});
