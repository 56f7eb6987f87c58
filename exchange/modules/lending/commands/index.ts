/** The commands of lending: `sealstone lend` for lenders, and below it `collateral` for debtors and the venue. */

import { lending } from "../../../../client/index.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { ACCOUNT, required } from "../../../../command/sdk/command_input.ts";
import { commandsOf } from "../../../../command/sdk/command_table.ts";
import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { OWN } from "../../margin/commands/options.ts";
import { governedText } from "../../venue/commands/governed.ts";
import { PERIOD_SECONDS_DEFAULT } from "../wire/terms.ts";
import { planForm } from "./plan_form.ts";
import { describeCollateral, describeLender, describeLoan, describePools } from "./text.ts";

const { read, send } = commandsOf((client) => client.use(lending).lending);

const POOL = "the pool's asset, such as USD; needed if there are several";
const ASSET = { "<asset>": "a symbol such as ETH" } as const;

export const commands: ModuleCommands = {
  planDefaults: () => ({ collateral: "", periodSeconds: PERIOD_SECONDS_DEFAULT }),
  planForm,
  planDraft: async () => ({ collateral: "", periodSeconds: PERIOD_SECONDS_DEFAULT }),
  table: {
    lend: {
      about: "lend money to margin accounts, or borrow against collateral",
      examples: ["lend pools", "lend supply 10000 --from 1", "lend redeem all --from 1"],
    },
    "lend pools": read({
      about: "list the pools with their debts and yearly rates",
      examples: ["lend pools"],
      run: (client) => client.pools(),
      text: describePools,
    }),
    "lend supply": send({
      about: "move money from your account into a pool; it shares the pool's interest and losses",
      input: { "<amount>": "a decimal in whole units, such as 10000", "[asset]": POOL },
      examples: ["lend supply 10000 USD --from 1"],
      run: (client, { amount, asset }) => client.supply({ amount, asset, prove: false }),
      text: ({ amount }) => `supplied ${amount}`,
      json: ["amount"],
    }),
    "lend redeem": send({
      about: "ask for your money back; it is paid after the next whole period of interest",
      input: { "<amount>": "a decimal in the pool's asset, or all", "[asset]": POOL },
      examples: ["lend redeem 500 --from 1", "lend redeem all --from 1"],
      run: (client, { amount, asset }) => client.redeem({ amount, asset, prove: false }),
      text: ({ amount }) => `${amount} wait to be paid; see: sealstone lend status`,
      json: ["amount"],
    }),
    "lend status": read({
      about: "show what an account has in a pool, and its redemptions",
      input: { ...ACCOUNT, "--asset <asset>": POOL },
      examples: ["lend status --from 1", "lend status ACCOUNT --asset USD --json"],
      run: (client, { account: owner, asset }) => client.lender({ owner, asset }),
      text: describeLender,
    }),
    "lend borrow": send({
      about: "borrow against your collateral, into your account or as margin",
      input: {
        "<amount>": "a decimal in the pool's asset",
        ...OWN,
        "--to <product>": "use it as margin for perpetuals, options, or a perpetual's symbol",
      },
      examples: ["lend borrow 1000 --from 1", "lend borrow 1000 --to perpetuals --from 1"],
      run: (client, { subaccount, amount, to }) => client.borrow({ subaccount, amount, to, prove: false }),
      text: ({ amount }, { to }) => `borrowed ${amount}${to === undefined ? "" : ` as margin for ${to}`}`,
      json: ["amount"],
    }),
    "lend repay": send({
      about: "repay a debt from your account",
      input: { "<amount>": "a decimal in the pool's asset, or all", ...OWN },
      examples: ["lend repay all --from 1"],
      run: (client, { subaccount, amount }) => client.repay({ subaccount, amount, prove: false }),
      text: ({ amount }) => `repaid ${amount}`,
      json: ["amount"],
    }),
    "lend collateral": {
      about: "post other assets as margin, and borrow against them",
      examples: [
        "lend collateral list",
        "lend collateral post 2 ETH --from 1",
        "lend borrow 1000 --from 1",
        "lend collateral status --from 1",
      ],
    },
    "lend collateral list": read({
      about: "list the assets that serve as collateral, with their haircuts and caps",
      examples: ["lend collateral list"],
      run: (client) => client.collateral(),
      text: describeCollateral,
    }),
    "lend collateral post": send({
      about: "move an asset from your account into a margin account; `lend borrow` then borrows against it",
      input: { "<amount>": "a multiple of the spot market's lot", ...ASSET, ...OWN },
      examples: ["lend collateral post 2 ETH --from 1"],
      run: (client, { subaccount, amount, asset }) => client.post({ subaccount, amount, asset, prove: false }),
      text: ({ amount }) => `posted ${amount}`,
      json: ["amount"],
    }),
    "lend collateral release": send({
      about: "move collateral back to your account",
      input: { "<amount>": "a multiple of the spot market's lot, or all", ...ASSET, ...OWN },
      examples: ["lend collateral release all ETH --from 1"],
      run: (client, { subaccount, amount, asset }) => client.release({ subaccount, amount, asset, prove: false }),
      text: ({ amount }) => `released ${amount}`,
      json: ["amount"],
    }),
    "lend collateral status": read({
      about: "show the collateral and the debt of a margin account",
      input: { ...ACCOUNT, ...OWN },
      examples: ["lend collateral status --from 1", "lend collateral status ACCOUNT --subaccount 2 --json"],
      async run(client, { account: owner, subaccount }) {
        const loan = await client.loan({ owner, subaccount });
        if (loan !== undefined) return loan;
        throw usageFailure(
          `${subaccount === undefined ? "no collateral is posted" : `subaccount ${subaccount} is no margin account`}; see: sealstone lend collateral post --help`,
        );
      },
      text: describeLoan,
    }),
    "lend collateral set": send({
      about: "for the venue: list an asset as collateral or change its terms, or announce that",
      input: {
        "<market>": "the spot market in which it is sold, such as ETH/USD",
        "--haircut <percent>": required("from 10% to 90%, and at least the feed's jump limit"),
        "--cap <value>": required("on what all of it counts for, in the quote asset"),
        "--feed <symbol>": "its price feed; default: the one with the market's symbol",
      },
      examples: ["lend collateral set ETH/USD --haircut 20% --cap 500000 --from 0"],
      run: (client, { market, haircut, cap, feed }) => client.setCollateral({ market, haircut, cap, feed, prove: false }),
      text: (result, { market }) => governedText(result, ["set", "a change of"], `the collateral terms of ${market}`),
    }),
    "lend collateral lower-cap": send({
      about: "for the guardian: lower the cap at once; what is posted keeps its value",
      input: { ...ASSET, "<cap>": "the new cap, in the quote asset; 0 stops all posting" },
      examples: ["lend collateral lower-cap ETH 100000 --seed-file guardian.seed"],
      run: (client, { asset, cap }) => client.lowerCap({ asset, cap, prove: false }),
      text: (_, { asset, cap }) => `lowered the cap of ${asset} to ${cap}`,
    }),
  },
};
