/** The validator as a command: it runs, makes keys or a genesis, or runs a module's subcommand. */

import { asksForHelp } from "../../command/options.ts";
import { runCommand } from "../../command/run.ts";
import { findSubcommand } from "../../command/sdk/commands.ts";
import { LISTED_MODULES } from "../../modules/list.ts";
import { COMMANDS, runCommandLine } from "../../node/operator/command_line.ts";

await runCommand({
  name: "validator",
  async run(args) {
    const [name] = args;
    if (name === "genesis" && args.some((word) => /^--venue(=|$)/.test(word)) && !asksForHelp(args))
      return (await import("../../exchange/cli/operators/genesis.ts")).runVenueGenesis(args.slice(1));
    const ofModule = COMMANDS.some((own) => own === name)
      ? undefined
      : await findSubcommand(LISTED_MODULES, { program: "validator", name });
    return ofModule?.(args) ?? runCommandLine(args, { modules: LISTED_MODULES });
  },
});
