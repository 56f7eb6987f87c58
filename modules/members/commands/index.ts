/** The subcommands of `sealstone validator` that change the validator set. Their code loads only when one of them runs. */

import type { ModuleCommands, Subcommand } from "../../../node/cli/commands.ts";

const NAMES = ["status", "register", "rotate", "leave", "approve", "address", "owner", "bond", "unbond"];
const run: Subcommand = async (args) => (await import("./request.ts")).runMemberCommand(args);

export const commands: ModuleCommands = { validator: Object.fromEntries(NAMES.map((name) => [name, run])) };
