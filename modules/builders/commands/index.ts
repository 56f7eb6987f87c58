/** The subcommands of `sealstone builder` that change its registration. Their code loads only when one of them runs. */

import type { ModuleCommands, Subcommand } from "../../../command/sdk/commands.ts";
import type { BuilderCommand } from "./operation.ts";

const run =
  (name: BuilderCommand["name"]): Subcommand =>
  async (args) =>
    (await import("./registration.ts")).runRegistration(name, args.slice(1));

export const commands: ModuleCommands = {
  planDefaults: ({ amountOf }) => ({ bondMin: amountOf(0) }),
  builder: { register: run("register"), unbond: run("unbond"), withdraw: run("withdraw") },
};
