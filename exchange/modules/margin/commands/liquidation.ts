/** `sealstone perp takeover` and `backstop`: taking the positions of failing accounts (X44) and of the insurance fund (X45). */

import { usageFailure } from "../../../../command/failure.ts";
import type { InputOf } from "../../../../command/sdk/command_input.ts";
import { command } from "../../../../command/sdk/command_table.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { printReceipt } from "../../../../command/sdk/sending.ts";
import { resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import { print } from "../../../command/sdk/trading.ts";
import { MARGIN_SUBACCOUNT } from "../client/terms.ts";
import { OWN, readerOf, signerOf, subaccountNumber } from "./options.ts";
import { describeAccounts, describeBackstops } from "./text.ts";

const LISTED_COUNT = 100;

const TAKEOVER = {
  "[account]": "its owner: 64 hex digits, or on a testnet an index; without it, list the accounts",
  ...OWN,
  "--target <subaccount>": { about: "the failing subaccount; default: 1", parse: subaccountNumber },
  "--share <percent>": "of its positions and equity; default: 100%",
  "--fund <market>": "take from this contract's insurance fund instead",
  "--size <size>": "with --fund: at most so much of the underlying",
} as const;

export const LIQUIDATION_COMMANDS: CommandTable = {
  "perp takeover": command({
    about: "take over a failing margin account, or list those that are open to it",
    input: TAKEOVER,
    examples: ["perp takeover", "perp takeover ACCOUNT --share 50% --from 1", "perp takeover --fund BTC-PERP --size 0.1 --from 1"],
    run: takeover,
  }),
  "perp backstop": command({
    about: "leave a standing offer to take over failing positions, or list the offers",
    input: {
      "[cap]": "the value of positions that you take in all, such as 50000; 0 withdraws the offer; without it, list the offers",
      ...OWN,
    },
    examples: ["perp backstop", "perp backstop 50000 --from 1"],
    async run({ cap, subaccount, ...input }) {
      if (cap === undefined) {
        const backstops = await readerOf(input).backstops();
        return print(input, backstops, describeBackstops(backstops));
      }
      const receipt = await (await signerOf(input)).setBackstop({ subaccount, cap, prove: false });
      printReceipt(receipt, Number(cap) === 0 ? "withdrew the offer" : `the account takes over positions worth up to ${cap}`, input);
    },
  }),
};

async function takeover(input: InputOf<typeof TAKEOVER>): Promise<void> {
  const { account, subaccount, target, share, fund: market, size } = input;
  if (account === undefined && (target !== undefined || share !== undefined)) throw usageFailure("--target and --share need an account");
  if (market !== undefined || size !== undefined) {
    if (market === undefined || size === undefined || account !== undefined)
      throw usageFailure("give both --fund and --size, and no account");
    const receipt = await (await signerOf(input)).takeFromFund({ subaccount, market, size, prove: false });
    return printReceipt(receipt, `took up to ${size} ${market} from the insurance fund; see: sealstone perp positions`, input);
  }
  if (account === undefined) {
    const accounts = await readerOf(input).takeovers({ count: LISTED_COUNT });
    return print(input, accounts, accounts.length === 0 ? "no account is open to takeover" : describeAccounts(accounts));
  }
  const owner = await resolveAccount(account, { name: "the account", node: input.node });
  const request = { subaccount, target: { owner, subaccount: target ?? MARGIN_SUBACCOUNT }, share, prove: false };
  printReceipt(await (await signerOf(input)).takeOver(request), `took over ${share ?? "100%"}; see: sealstone perp positions`, input);
}
