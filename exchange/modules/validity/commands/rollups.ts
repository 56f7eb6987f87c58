/** `sealstone private show`, the venue's `create` and `retire`, and the operator's `admit`. */

import { type Command, Option } from "commander";
import { formatTable, type JsonChoice, printResult } from "../../../../command/result.ts";
import { clientOf, orFail, printable, sent, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import { warn } from "../../../../command/sdk/outcome.ts";
import { withSigner } from "../../../../command/sdk/sending.ts";
import { resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import { isFirstVersion } from "../../../../types/modules/version_numbers.ts";
import { reportGoverned } from "../../venue/commands/governed.ts";
import { privateTransfers } from "../client/index.ts";
import { SHAPE_NAMES, type ShapeName } from "../wire/shapes.ts";
import { ASSET, addSigned, choiceOf, type Options, signerOf } from "./options.ts";

const SHAPE_ABOUT = "full: 64 accounts in a proof, and payees hide among 8; small: 4 and 2, for trying it out";

export function addRollups(parent: Command): void {
  withTrustOptions(parent.command("show").description("list the rollups")).action(show);
  withSigner(parent.command("create").description("for the venue: admit a rollup"))
    .argument("<asset>", "a symbol such as USD")
    .option("--operator <account>", "who runs it, and sees all its payments; default: you")
    .option("--open", "accept an operator that has no open account yet")
    .addOption(new Option("--shape <name>", SHAPE_ABOUT).choices(SHAPE_NAMES).default("full"))
    .action(
      async (asset: string, options: Options & { readonly operator?: string; readonly open?: boolean; readonly shape: ShapeName }) => {
        const { node, open, shape } = options;
        const operator = options.operator === undefined ? undefined : await resolveAccount(options.operator, { name: "--operator", node });
        const governed = await sent((await signerOf(options)).create({ asset, operator, open, shape }));
        reportGoverned(options, governed, ["created", "the creation of"], `a private rollup of ${asset}`);
      },
    );
  addSigned(parent, "retire", "for the venue: end a rollup's deposits and payments for good; its owners withdraw or exit")
    .argument(...ASSET)
    .action(async (asset: string | undefined, options: Options) => {
      const governed = await sent((await signerOf(options)).retire(choiceOf(asset, options)));
      reportGoverned(options, governed, ["retired", "the end of"], "the private rollup");
    });
  addSigned(parent, "admit", "for the operator: reserve an id for an account, which needs that once 32,768 ids are used")
    .argument("<account>", "64 hex digits; on a testnet also an index")
    .argument(...ASSET)
    .action(admit);
}

async function admit(given: string, asset: string | undefined, options: Options): Promise<void> {
  const account = await resolveAccount(given, { name: "<account>", node: options.node });
  const { height } = await sent((await signerOf(options)).admit({ ...choiceOf(asset, options), account }));
  printResult({ account, height }, { json: options.json, text: `admitted ${account}; its first deposit opens its account`, pipe: "text" });
}

async function show(options: TrustChoice & JsonChoice): Promise<void> {
  const rollups = await orFail(clientOf(options).use(privateTransfers).private.rollups());
  const rows = rollups.map(({ rollup, escrow, symbol, accounts, batches, shape, operator, url, isRetired }) => [
    ...[rollup, `${escrow} ${symbol}`, accounts, batches, shape, operator].map(String),
    isRetired ? "retired" : printable(url) || "none yet",
  ]);
  const table = formatTable([["Rollup", "Escrow", "Accounts", "Batches", "Shape", "Operator", "Address"], ...rows], { right: [1, 2, 3] });
  const text = rows.length === 0 ? "There is no private rollup. The venue opens one with: sealstone private create" : table;
  printResult({ rollups }, { json: options.json, text, pipe: "text" });
  if (isFirstVersion(rollups[0]?.version))
    warn("version 1 of validity shows past balances in an exit, and payees who are paid repeatedly; upgrade it");
}
