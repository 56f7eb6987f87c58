/** `sealstone simulate`. `--clients` replaces parts of the runtime, so it must begin before the code of any node or client is loaded. */

import process from "node:process";
import { useCompileCache } from "../command/compile_cache.ts";
import { runCommand } from "../command/run.ts";
import { requirePlanted } from "../simulator/mutant_variable.ts";

useCompileCache();
const run = process.argv.includes("--clients")
  ? (await import("../exchange/scripts/clients/command.ts")).simulateClients
  : (await import("./simulate_clusters.ts")).simulateClusters;

await runCommand({
  name: "simulate",
  hasVerdict: true,
  run(args) {
    requirePlanted();
    return run(args);
  },
});
