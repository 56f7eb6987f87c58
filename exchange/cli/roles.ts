/** `sealstone account roles`: shows what each account of a venue has for its fees, and tops them all up in one transaction. */

import type { Command } from "commander";
import { withSigner } from "../../command/sdk/sending.ts";
import type { RolesChoice } from "./roles_run.ts";

export function addRoles(parent: Command): void {
  withSigner(parent.command("roles"))
    .description("show what each role of a venue has for its fees, and top them up")
    .argument("<directory>", "the network's directory, which has venue-accounts.json")
    .option("--top-up", "pay each role what it lacks, from your account")
    .option("--to <amount>", "what each role should have, in the fee asset", "100")
    .option("--only <names>", 'only these, separated by commas; "reporter" stands for all reporters')
    .option("--venue <file>", "the venue file, for its ids")
    .option("--capital", "include the capital of the venue file's maker, unless it has a subaccount; for its first payment")
    .option("--evm-url-file <file>", "a file with the address of an EVM node, to include the ether of relayers and watchers")
    .option("--evm-key-file <file>", "the key from which --top-up pays that ether")
    .option("--ether <amount>", "what each relayer and watcher should have", "0.1")
    // Every command loads this file, and only this one needs the reader of venue files.
    .action(async (directory: string, choice: RolesChoice) => (await import("./roles_run.ts")).runRoles(directory, choice));
}
