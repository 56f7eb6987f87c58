/** The subcommands of `sealstone validator` that change the validator set. Their code loads only when one of them runs. */

import type { ModuleCommands, Subcommand } from "../../../command/sdk/commands.ts";
import { membersSchema } from "../../../node/config/genesis_file.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../../types/members/members.ts";
import { encodePlanned } from "../state/member_plan.ts";

const NAMES = ["status", "register", "rotate", "leave", "approve", "address", "owner", "accept", "bond", "unbond"];
const run: Subcommand = async (args) => (await import("./request.ts")).runMemberCommand(args);

export const commands: ModuleCommands = {
  planDefaults: () => ({ ...DEFAULT_MEMBERS_PARAMETERS, epochRules2FromHeight: undefined }),
  planDraft: async () => ({ ...DEFAULT_MEMBERS_PARAMETERS, epochRules2FromHeight: undefined }),
  validator: Object.fromEntries(NAMES.map((name) => [name, run])),
  planParameters,
};

/** UP10: a plan gives the parameters as a genesis does. */
function planParameters(json: unknown): ReturnType<NonNullable<ModuleCommands["planParameters"]>> {
  const parsed = membersSchema.safeParse(json);
  if (!parsed.success) return parsed.error.issues;
  if (parsed.data.epochRules2FromHeight === undefined) return encodePlanned(parsed.data);
  return [{ path: ["epochRules2FromHeight"], message: "leave it out: epoch rules 2 begin after the plan's height" }];
}
