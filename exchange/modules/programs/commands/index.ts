/** `sealstone program`: `new` and `build` for authors, and `deploy`, `upload`, `call`, `view`, `show` and `list` on a chain. */

import type { Command } from "commander";
import { orFail, withTrustOptions } from "../../../../command/sdk/client.ts";
import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { fromOption } from "../../../../command/sdk/testnet_account.ts";
import { accountsField } from "../../../../node/config/plan_values.ts";
import { InputError } from "../../../../types/assets/units.ts";
import { decodeDeployers } from "../api.ts";
import { DEPLOYERS_MAX } from "../wire/limits.ts";
import { AUTHOR_EXAMPLES, addAuthorCommands } from "./author.ts";
import { call, deploy, upload, view } from "./calls.ts";
import { list, type ReadChoice, show } from "./records.ts";

const ARGUMENTS = "NAME=VALUE for each argument that the program describes";
const CODE = "a .wasm file, a directory with a program.wasm or a built Cargo project";

export const commands: ModuleCommands = {
  planForm: {
    fields: { deployers: accountsField({ example: ["ACCOUNT1", "ACCOUNT2"], max: DEPLOYERS_MAX }) },
    check({ deployers }: { readonly deployers: Uint8Array }) {
      if (decodeDeployers(deployers) === undefined) throw new InputError('"deployers" must be a list of accounts');
    },
  },
  planDefaults: ({ amountOf }) => ({ deposit: amountOf(0), byteDeposit: amountOf(-4), cellDeposit: amountOf(-2), isOpen: false }),
  add(program) {
    const parent = program.command("program").description("write, deploy and call WebAssembly programs");
    addAuthorCommands(parent);
    withTerms(parent.command("deploy"))
      .description("upload code unless the chain has it, create a program, and run its init; the deposits stay locked")
      .argument("[code]", `${CODE}, or the hash of installed code (default: this directory)`)
      .argument("[arguments...]", ARGUMENTS)
      .option("--name <name>", "unique on the chain (default: that of the file, or of its directory)")
      .action(deploy);
    withSigner(parent.command("upload"))
      .description("install code without creating a program, and print its hash")
      .argument("[code]", CODE, ".")
      .action(upload);
    withMethod(withTerms(parent.command("call")))
      .description("run a method; unless --fuel is given, a node tries it first, and nothing is sent if it fails there")
      .action(call);
    withMethod(withInput(withTrustOptions(parent.command("view"))))
      .description("run a method at a node without effects, and print its result and its fuel")
      .option("--caller <account>", "whose call to try (default: nobody's)")
      .action(view);
    withTrustOptions(parent.command("show"))
      .description("prove a program's record, and print its methods and balances")
      .argument("<program>", "its name or account")
      .action((name: string, choice: ReadChoice) => orFail(show(name, choice)));
    withTrustOptions(parent.command("list"))
      .description("list the programs, and who may deploy, as the node reports them")
      .action((choice: ReadChoice) => orFail(list(choice)));
  },
  examples: {
    program: [
      "program new counter",
      "program build counter",
      "program deploy counter --from 0",
      "program call counter add step=2 --from 0",
    ],
    ...AUTHOR_EXAMPLES,
    "program deploy": ["program deploy --from 0", "program deploy vault.wasm asset=USD --name savings --seed-file owner.seed"],
    "program upload": ["program upload vault.wasm --from 0"],
    "program call": ['program call savings deposit --pay "100 USD" --from 1', "program call counter add step=2 --fuel 100000 --from 1"],
    "program view": ["program view savings totals", "program view savings withdraw shares=5000000 --caller ACCOUNT"],
    "program show": ["program show savings"],
    "program list": ["program list"],
  },
};

const withSigner = (command: Command): Command =>
  withTrustOptions(command)
    .option("--seed-file <file>", "your key, as `sealstone account create` makes it; default: SEALSTONE_SEED")
    .addOption(fromOption());

const withInput = (command: Command): Command =>
  command
    .option("--pay <amount>", 'pay the program first, such as "12.5 USD"')
    .option("--input <hex>", "the input as bytes, in place of arguments");

const withTerms = (command: Command): Command =>
  withInput(withSigner(command))
    .option("--fuel <fuel>", "all of it is paid (default: a million, or by a trial with --no-sealed)")
    .option("--deposit-max <amount>", "the most that the program may take for new cells and its timer (default: about 64 cells)")
    .option("--no-sealed", "let everybody read the call before its position is final");

const withMethod = (command: Command): Command =>
  command.argument("<program>", "its name or account").argument("<method>", "see `program show`").argument("[arguments...]", ARGUMENTS);
