/** The builder as a command: it runs, makes its key, or registers. */

import { asksForHelp } from "../../command/options.ts";
import { runCommand } from "../../command/run.ts";
import { runBuilderCommandLine } from "../../node/builder/command_line.ts";
import { REGISTRATION_COMMANDS, runRegistration } from "../builder_registration.ts";

await runCommand({
  name: "builder",
  run: (args) => {
    const command = asksForHelp(args) ? undefined : REGISTRATION_COMMANDS.find((each) => each === args[0]);
    return command === undefined ? runBuilderCommandLine(args) : runRegistration(command, args.slice(1));
  },
});
