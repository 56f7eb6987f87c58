/** The builder as a command: it runs, makes its key, or registers. */

import { REGISTRATION_COMMANDS, runRegistration } from "../../modules/builders/commands/registration.ts";
import { MODULES } from "../../modules/index.ts";
import { runBuilderCommandLine } from "../../node/builder/command_line.ts";
import { asksForHelp } from "../../node/command/options.ts";
import { runCommand } from "../../node/command/run.ts";

await runCommand({
  name: "builder",
  run: (args) => {
    const command = asksForHelp(args) ? undefined : REGISTRATION_COMMANDS.find((each) => each === args[0]);
    return command === undefined ? runBuilderCommandLine(args, MODULES) : runRegistration(command, args.slice(1));
  },
});
