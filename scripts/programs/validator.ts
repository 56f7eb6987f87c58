/** The validator as a command: it runs, makes keys or a genesis, or runs a module's subcommand. */

import { MODULES } from "../../modules/index.ts";
import { findSubcommand } from "../../node/cli/commands.ts";
import { asksForHelp } from "../../node/command/options.ts";
import { runCommand } from "../../node/command/run.ts";
import { COMMANDS, runCommandLine } from "../../node/operator/command_line.ts";

await runCommand({
  name: "validator",
  async run(args) {
    const [name] = args;
    if (name === "genesis" && args.some((word) => /^--venue(=|$)/.test(word)) && !asksForHelp(args))
      return (await import("../../cli/operators/genesis.ts")).runVenueGenesis(args.slice(1));
    const ofModule = COMMANDS.some((own) => own === name) ? undefined : await findSubcommand(MODULES, { program: "validator", name });
    return ofModule?.(args) ?? runCommandLine(args, { modules: MODULES });
  },
});
