/** `sealstone perp contract open`, `set`, `settle`, `lower-cap`, `fund` and `collect`: what the venue does with perpetuals (X29). */

import type { Command } from "commander";
import type { ContractTerms } from "../../../client/index.ts";
import { sent } from "../../../node/cli/client.ts";
import { nodeOption } from "../../../node/cli/node_option.ts";
import { withSigner } from "../../../node/cli/trading.ts";
import { reportGoverned } from "../../venue/commands/governed.ts";
import { MARKET, type Options, report, signerOf } from "./options.ts";

type OpenOptions = Options & ContractTerms & { readonly tick: string; readonly lot: string; readonly asset?: string };

const withTerms = (command: Command, otherwise: (listed: string) => string): Command =>
  command
    .option("--initial-rate <percent>", `initial margin, from 1% to 50%; maintenance margin is half of it${otherwise("10%")}`)
    .option("--cap <value>", `on the value of open interest${otherwise("10000000")}`)
    .option("--taker-fee <percent>", `at most 1%${otherwise("0.045%")}`)
    .option("--maker-fee <percent>", `negative for a rebate${otherwise("0.01%")}`);

const termsIn = ({ initialRate, cap, takerFee, makerFee }: ContractTerms) => ({ initialRate, cap, takerFee, makerFee, prove: false });

/** Returns what adds further subcommands. */
export function addVenue(contract: Command): (name: string, about: string) => Command {
  const add = (name: string, about: string): Command => withSigner(contract.command(name).description(about)).addOption(nodeOption());
  const open = add("open", "list a perpetual on a price feed, or announce that")
    .argument("<feed>", "a feed's symbol, such as BTC/USD")
    .requiredOption("--tick <price>", "the step of prices, such as 0.5")
    .requiredOption("--lot <size>", "the step of sizes, such as 0.001")
    .option("--asset <asset>", "the asset of margin; default: the one that the feed's symbol ends with");
  withTerms(open, (listed) => `; default: ${listed}`).action(async (feed: string, options: OpenOptions) => {
    const { tick, lot, asset } = options;
    const governed = await sent((await signerOf(options)).openContract({ feed, tick, lot, asset, ...termsIn(options) }));
    reportGoverned(options, governed, ["listed", "the listing of"], `a perpetual on ${feed}`);
  });
  withTerms(add("set", "change a contract's rate, cap or fees, or announce that; what is left out stays"), () => "")
    .argument(...MARKET)
    .action(async (market: string, options: Options & ContractTerms) => {
      const governed = await sent((await signerOf(options)).setTerms({ market, ...termsIn(options) }));
      reportGoverned(options, governed, ["changed", "a change of"], `the terms of ${market}`);
    });
  add("settle", "close all positions of a halted contract at its last mark, or announce that")
    .argument(...MARKET)
    .action(async (market: string, options: Options) => {
      const governed = await sent((await signerOf(options)).settleContract({ market, prove: false }));
      reportGoverned(options, governed, ["began to settle", "the settlement of"], market);
    });
  add("lower-cap", "for the guardian: lower the cap on open interest at once")
    .argument(...MARKET)
    .argument("<cap>", "the new cap, in the quote asset; 0 lets positions only shrink")
    .action(async (market: string, cap: string, options: Options) => {
      report(
        options,
        await sent((await signerOf(options)).lowerCap({ market, cap, prove: false })),
        `lowered the cap of ${market} to ${cap}`,
      );
    });
  add("fund", "pay into a contract's insurance fund; it cannot be taken back")
    .argument(...MARKET)
    .argument("<amount>", "in the quote asset")
    .action(async (market: string, amount: string, options: Options) => {
      const receipt = await sent((await signerOf(options)).giveToFund({ market, amount, prove: false }));
      report(options, receipt, `paid ${amount} into the fund of ${market}`, { amount, market });
    });
  add("collect", "pay the venue's part of the trading fees to the venue's account")
    .argument("[asset]", "default: the one in which the contracts are quoted")
    .action(async (asset: string | undefined, options: Options) => {
      report(options, await sent((await signerOf(options)).collectFees({ asset, prove: false })), "paid the fees to the venue");
    });
  return add;
}
