/** A running node: the validator without its subcommands, or the thread that `startNode` starts. Its prebuild leaves out the subcommands'
 *  code and the SDK, which the node would keep in memory. */

import { isMainThread } from "node:worker_threads";
import { runCommand } from "../../command/run.ts";
import { MODULES } from "../../modules/index.ts";
import { runCommandLine } from "../../node/operator/command_line.ts";

if (isMainThread) await runCommand({ name: "validator", run: (args) => runCommandLine(args, { modules: MODULES }) });
else void (await import("../../node/embedded/thread.ts")).runNodeThread(MODULES);
