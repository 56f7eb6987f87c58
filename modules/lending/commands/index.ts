/** The commands of lending: `sealstone lend` for lenders, and below it `collateral` for debtors and the venue. */

import type { Command } from "commander";
import { type CollateralTerms, type LendingClient, lending } from "../../../client/index.ts";
import { clientOf, orFail, sent } from "../../../node/cli/client.ts";
import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { nodeOption } from "../../../node/cli/node_option.ts";
import { readSigner, resolveAccount } from "../../../node/cli/testnet_account.ts";
import { print, withSigner } from "../../../node/cli/trading.ts";
import { usageFailure } from "../../../node/command/failure.ts";
import { ACCOUNT, addOwn, type Options, own, report } from "../../margin/commands/options.ts";
import { reportGoverned } from "../../venue/commands/governed.ts";
import { PERIOD_SECONDS_DEFAULT } from "../wire/terms.ts";
import { planForm } from "./plan_form.ts";
import { describeCollateral, describeLender, describeLoan, describePools } from "./text.ts";

const POOL = ["[asset]", "the pool's asset, such as USD; needed if there are several"] as const;
const ASSET = ["<asset>", "a symbol such as ETH"] as const;

export const commands: ModuleCommands = {
  planDefaults: () => ({ collateral: "", periodSeconds: PERIOD_SECONDS_DEFAULT }),
  planForm,
  add(program) {
    const lend = program.command("lend").description("lend money to margin accounts, or borrow against collateral");
    addLend(lend);
    const collateral = lend.command("collateral").description("post other assets as margin, and borrow against them");
    addCollateral(collateral);
    addVenue(collateral);
  },
  planDraft: async () => ({ collateral: "", periodSeconds: PERIOD_SECONDS_DEFAULT }),
  earlierNames: { collateral: "lend collateral" },
  examples: {
    lend: ["lend pools", "lend supply 10000 --from 1", "lend redeem all --from 1"],
    "lend pools": ["lend pools"],
    "lend supply": ["lend supply 10000 USD --from 1"],
    "lend redeem": ["lend redeem 500 --from 1", "lend redeem all --from 1"],
    "lend status": ["lend status --from 1", "lend status ACCOUNT --asset USD --json"],
    "lend collateral": [
      "lend collateral list",
      "lend collateral post 2 ETH --from 1",
      "perp withdraw 1000 --from 1",
      "lend collateral status --from 1",
    ],
    "lend collateral list": ["lend collateral list"],
    "lend collateral post": ["lend collateral post 2 ETH --from 1"],
    "lend collateral release": ["lend collateral release all ETH --from 1"],
    "lend collateral status": ["lend collateral status --from 1", "lend collateral status ACCOUNT --subaccount 2 --json"],
    "lend collateral set": ["lend collateral set ETH/USD --haircut 20% --cap 500000 --from 0"],
    "lend collateral lower-cap": ["lend collateral lower-cap ETH 100000 --seed-file guardian.seed"],
  },
};

const readerOf = (options: Options): LendingClient => clientOf(options).use(lending).lending;
const signerOf = async (options: Options): Promise<LendingClient> => clientOf(options, await readSigner(options)).use(lending).lending;

const addSigned = (parent: Command, name: string, about: string): Command =>
  withSigner(parent.command(name).description(about)).addOption(nodeOption());

/** A client, and whom it is to read: the named account, or else the signer. */
async function ownerToRead(account: string | undefined, options: Options) {
  if (account === undefined) return { client: await signerOf(options), owner: undefined };
  return { client: readerOf(options), owner: await resolveAccount(account, { name: "the account", node: options.node }) };
}

function addLend(lend: Command): void {
  lend
    .command("pools")
    .description("list the pools with their debts and yearly rates")
    .addOption(nodeOption())
    .action(async (options: Options) => {
      const pools = await orFail(readerOf(options).pools());
      print(options, pools, describePools(pools));
    });
  addSigned(lend, "supply", "move money from your account into a pool; it shares the pool's interest and losses")
    .argument("<amount>", "a decimal in whole units, such as 10000")
    .argument(...POOL)
    .action(async (amount: string, asset: string | undefined, options: Options) => {
      const moved = await sent((await signerOf(options)).supply({ amount, asset, prove: false }));
      report(options, moved, `supplied ${moved.amount}`, { amount: moved.amount });
    });
  addSigned(lend, "redeem", "ask for your money back; it is paid after the next whole period of interest")
    .argument("<amount>", "a decimal in the pool's asset, or all")
    .argument(...POOL)
    .action(async (amount: string, asset: string | undefined, options: Options) => {
      const moved = await sent((await signerOf(options)).redeem({ amount, asset, prove: false }));
      report(options, moved, `${moved.amount} wait to be paid; see: sealstone lend status`, { amount: moved.amount });
    });
  addSigned(lend, "status", "show what an account has in a pool, and its redemptions")
    .argument(...ACCOUNT)
    .option("--asset <asset>", POOL[1])
    .action(async (account: string | undefined, options: Options & { readonly asset?: string }) => {
      const { client, owner } = await ownerToRead(account, options);
      const lender = await orFail(client.lender({ owner, asset: options.asset }));
      print(options, lender, describeLender(lender));
    });
}

function addCollateral(collateral: Command): void {
  collateral
    .command("list")
    .description("list the assets that serve as collateral, with their haircuts and caps")
    .addOption(nodeOption())
    .action(async (options: Options) => {
      const assets = await orFail(readerOf(options).collateral());
      print(options, assets, describeCollateral(assets));
    });
  addOwn(collateral, "post", "move an asset from your account into a margin account; `perp withdraw` then borrows")
    .argument("<amount>", "a multiple of the spot market's lot")
    .argument(...ASSET)
    .action(async (amount: string, asset: string, options: Options) => {
      const moved = await sent((await signerOf(options)).post({ ...own(options), amount, asset }));
      report(options, moved, `posted ${moved.amount}`, { amount: moved.amount });
    });
  addOwn(collateral, "release", "move collateral back to your account")
    .argument("<amount>", "a multiple of the spot market's lot, or all")
    .argument(...ASSET)
    .action(async (amount: string, asset: string, options: Options) => {
      const moved = await sent((await signerOf(options)).release({ ...own(options), amount, asset }));
      report(options, moved, `released ${moved.amount}`, { amount: moved.amount });
    });
  addOwn(collateral, "status", "show the collateral and the debt of a margin account")
    .argument(...ACCOUNT)
    .action(async (account: string | undefined, options: Options) => {
      const { client, owner } = await ownerToRead(account, options);
      const { subaccount } = own(options);
      const loan = await orFail(client.loan({ owner, subaccount }));
      if (loan === undefined)
        throw usageFailure(`subaccount ${subaccount} is no margin account; see: sealstone lend collateral post --help`);
      print(options, loan, describeLoan(loan));
    });
}

function addVenue(collateral: Command): void {
  addSigned(collateral, "set", "for the venue: list an asset as collateral or change its terms, or announce that")
    .argument("<market>", "the spot market in which it is sold, such as ETH/USD")
    .requiredOption("--haircut <percent>", "from 10% to 90%, and at least the feed's jump limit")
    .requiredOption("--cap <value>", "on what all of it counts for, in the quote asset")
    .option("--feed <symbol>", "its price feed; default: the one with the market's symbol")
    .action(async (market: string, options: Options & Pick<CollateralTerms, "haircut" | "cap" | "feed">) => {
      const { haircut, cap, feed } = options;
      const governed = await sent((await signerOf(options)).setCollateral({ market, haircut, cap, feed, prove: false }));
      reportGoverned(options, governed, ["set", "a change of"], `the collateral terms of ${market}`);
    });
  addSigned(collateral, "lower-cap", "for the guardian: lower the cap at once; what is posted keeps its value")
    .argument(...ASSET)
    .argument("<cap>", "the new cap, in the quote asset; 0 stops all posting")
    .action(async (asset: string, cap: string, options: Options) => {
      report(
        options,
        await sent((await signerOf(options)).lowerCap({ asset, cap, prove: false })),
        `lowered the cap of ${asset} to ${cap}`,
      );
    });
}
