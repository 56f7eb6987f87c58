/** The validator as a command: it runs, makes keys or a genesis, or changes its seat. */

import process from "node:process";
import { MODULES } from "../../modules/index.ts";
import { isMemberCommand } from "../../modules/members/commands/index.ts";
import { runCommand } from "../../node/command/run.ts";
import { runCommandLine } from "../../node/operator/command_line.ts";

const isAboutMembers = isMemberCommand(process.argv[2]);
await runCommand({
  name: "validator",
  run: async (args) =>
    isAboutMembers
      ? (await import("../../modules/members/commands/request.ts")).runMemberCommand(args)
      : runCommandLine(args, { modules: MODULES }),
});
