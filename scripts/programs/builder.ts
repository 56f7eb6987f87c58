/** The builder as a command: it runs, makes its key, or registers. */

import { asksForHelp } from "../../command/options.ts";
import { runCommand } from "../../command/run.ts";
import { findSubcommand } from "../../command/sdk/commands.ts";
import { LISTED_MODULES } from "../../modules/list.ts";
import { runBuilderCommandLine } from "../../node/builder/command_line.ts";

await runCommand({
  name: "builder",
  async run(args) {
    const ofModule = asksForHelp(args) ? undefined : await findSubcommand(LISTED_MODULES, { program: "builder", name: args[0] });
    return ofModule?.(args) ?? runBuilderCommandLine(args, LISTED_MODULES);
  },
});
