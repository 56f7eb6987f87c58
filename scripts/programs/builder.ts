/** The builder as a command: it runs, makes its key, or registers. */

import { MODULES } from "../../modules/index.ts";
import { runBuilderCommandLine } from "../../node/builder/command_line.ts";
import { findSubcommand } from "../../node/cli/commands.ts";
import { asksForHelp } from "../../node/command/options.ts";
import { runCommand } from "../../node/command/run.ts";

await runCommand({
  name: "builder",
  async run(args) {
    const ofModule = asksForHelp(args) ? undefined : await findSubcommand(MODULES, { program: "builder", name: args[0] });
    return ofModule?.(args) ?? runBuilderCommandLine(args, MODULES);
  },
});
