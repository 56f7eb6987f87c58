/** A running node: the validator without its subcommands, or the thread that `startNode` starts. Its prebuild leaves out the subcommands'
 *  code and the SDK, which the node would keep in memory. */

import { isMainThread } from "node:worker_threads";
import { useCompileCache } from "../../command/compile_cache.ts";

// SP22: the cache serves only what is imported afterwards. On a thread it leaves the rest of the program alone (EN1).
useCompileCache();
const { LISTED_MODULES } = await import("../../modules/list.ts");

if (isMainThread) {
  const { runCommand } = await import("../../command/run.ts");
  const { runCommandLine } = await import("../../node/operator/command_line.ts");
  await runCommand({ name: "validator", run: (args) => runCommandLine(args, { modules: LISTED_MODULES }) });
} else void (await import("../../node/embedded/thread.ts")).runNodeThread(LISTED_MODULES);
