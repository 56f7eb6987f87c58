/** A running node: the validator without its subcommands, or the thread that `startNode` starts. Its prebuild leaves out the subcommands'
 *  code and the SDK, which the node would keep in memory. */

import { isMainThread } from "node:worker_threads";
import { runCommand } from "../../command/run.ts";
import { LISTED_MODULES } from "../../modules/list.ts";
import { runCommandLine } from "../../node/operator/command_line.ts";

if (isMainThread) await runCommand({ name: "validator", run: (args) => runCommandLine(args, { modules: LISTED_MODULES }) });
else void (await import("../../node/embedded/thread.ts")).runNodeThread(LISTED_MODULES);
