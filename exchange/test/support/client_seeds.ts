/** Runs the given seeds of `simulate --clients` until one fails, and prints a line of JSON for each. */

import process from "node:process";
import { useCompileCache } from "../../../command/compile_cache.ts";
import { planOf } from "../../scripts/clients/plan.ts";
import { installRuntime } from "../../scripts/clients/runtime/install.ts";

useCompileCache();
installRuntime();
const { runPlan } = await import("../../scripts/clients/run.ts");
for (const seed of process.argv.slice(2).map(Number)) {
  const { verdict } = await runPlan(planOf(seed));
  const violated = verdict.checks.filter(({ outcome }) => outcome === "violated").map(({ name, detail }) => `${name}: ${detail}`);
  process.stdout.write(`${JSON.stringify({ seed, violated })}\n`);
  if (violated.length > 0) break;
}
