/** `sealstone simulate`. `--clients` replaces parts of the runtime, so it must begin before the code of any node or client is loaded. */

import process from "node:process";
import { runCommand } from "../node/command/run.ts";

if (process.argv.includes("--clients")) await runCommand({ name: "simulate", run: (await import("./clients/command.ts")).simulateClients });
else await import("./simulate_clusters.ts");
