/** The validator without its subcommands. Its prebuild leaves out their code and the SDK, which a running node would keep in memory. */

import { MODULES } from "../../modules/index.ts";
import { runCommand } from "../../node/command/run.ts";
import { runCommandLine } from "../../node/operator/command_line.ts";

await runCommand({ name: "validator", run: (args) => runCommandLine(args, { modules: MODULES }) });
