/** `sealstone perp takeover` and `backstop`: taking the positions of failing accounts (X44) and of the insurance fund (X45). */

import type { Command } from "commander";
import { orFail, sent } from "../../../node/cli/client.ts";
import { resolveAccount } from "../../../node/cli/testnet_account.ts";
import { print } from "../../../node/cli/trading.ts";
import { usageFailure } from "../../../node/command/failure.ts";
import { addOwn, type Options, own, readerOf, report, signerOf, subaccountIn } from "./options.ts";
import { describeAccounts, describeBackstops } from "./text.ts";

type TakeoverOptions = Options & Partial<Readonly<Record<"target" | "share" | "fund" | "size", string>>>;

const LISTED_COUNT = 100;

export function addLiquidation(perp: Command): void {
  addOwn(perp, "takeover", "take over a failing margin account, or list those that are open to it")
    .argument("[account]", "its owner: 64 hex digits, or on a testnet an index; without it, list the accounts")
    .option("--target <subaccount>", "the failing subaccount; default: 1")
    .option("--share <percent>", "of its positions and equity; default: 100%")
    .option("--fund <market>", "take from this contract's insurance fund instead")
    .option("--size <size>", "with --fund: at most so much of the underlying")
    .action(takeover);
  addOwn(perp, "backstop", "leave a standing offer to take over failing positions, or list the offers")
    .argument("[cap]", "the value of positions that you take in all, such as 50000; 0 withdraws the offer; without it, list the offers")
    .action(async (cap: string | undefined, options: Options) => {
      if (cap === undefined) {
        const backstops = await orFail(readerOf(options).backstops());
        return print(options, backstops, describeBackstops(backstops));
      }
      const receipt = await sent((await signerOf(options)).setBackstop({ ...own(options), cap }));
      report(options, receipt, Number(cap) === 0 ? "withdrew the offer" : `the account takes over positions worth up to ${cap}`);
    });
}

async function takeover(account: string | undefined, options: TakeoverOptions): Promise<void> {
  const { target, share, fund: market, size } = options;
  if (account === undefined && (target !== undefined || share !== undefined)) throw usageFailure("--target and --share need an account");
  if (market !== undefined || size !== undefined) {
    if (market === undefined || size === undefined || account !== undefined)
      throw usageFailure("give both --fund and --size, and no account");
    const receipt = await sent((await signerOf(options)).takeFromFund({ ...own(options), market, size }));
    return report(options, receipt, `took up to ${size} ${market} from the insurance fund; see: sealstone perp positions`);
  }
  if (account === undefined) {
    const accounts = await orFail(readerOf(options).takeovers({ count: LISTED_COUNT }));
    return print(options, accounts, accounts.length === 0 ? "no account is open to takeover" : describeAccounts(accounts));
  }
  const owner = await resolveAccount(account, { name: "the account", node: options.node });
  const request = { ...own(options), target: { owner, subaccount: subaccountIn(target, "--target") }, share };
  report(options, await sent((await signerOf(options)).takeOver(request)), `took over ${share ?? "100%"}; see: sealstone perp positions`);
}
