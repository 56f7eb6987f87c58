/** `sealstone perp contract`: the list of perpetuals, and what the venue does with them (X29, X160, X161). */

import type { ContractTerms } from "../../../../client/index.ts";
import { formatDuration } from "../../../../command/duration.ts";
import { clientOf } from "../../../../command/sdk/client.ts";
import { duration, required } from "../../../../command/sdk/command_input.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { warnOf, warnOfCoarseTick } from "../../../command/sdk/coarse_tick.ts";
import { coarseTickWarningOf } from "../../../types/markets/price_steps.ts";
import { oracles } from "../../oracles/client/index.ts";
import { governedText } from "../../venue/commands/governed.ts";
import { PROFIT_WAIT_SECONDS } from "../wire/contracts.ts";
import { MARKET, read, send } from "./options.ts";
import { describeContracts } from "./text.ts";

const termFields = (otherwise: (listed: string) => string) => ({
  "--initial-rate <percent>": `initial margin, from 1% to 50%; maintenance margin is half of it${otherwise("10%")}`,
  "--cap <value>": `on the value of open interest${otherwise("10000000")}`,
  "--taker-fee <percent>": `at most 1%${otherwise("0.045%")}`,
  "--maker-fee <percent>": `negative for a rebate${otherwise("0.01%")}`,
});

const termsIn = ({ initialRate, cap, takerFee, makerFee }: ContractTerms) => ({ initialRate, cap, takerFee, makerFee, prove: false });

const waitFrom = (seconds: number) => duration({ plainUnit: "s", minMs: 1_000 * seconds, maxMs: 1_000 * PROFIT_WAIT_SECONDS.max });

export const CONTRACT_COMMANDS: CommandTable = {
  "perp contract": { about: "list the perpetuals; for the venue: open one, change its terms, or pay into its insurance fund" },
  "perp contract list": read({
    about: "list the perpetuals with their marks, funding and margin rates",
    examples: ["perp contract list"],
    run: (client) => client.contracts(),
    text: describeContracts,
  }),
  "perp contract open": send({
    about: "list a perpetual on a price feed, or announce that",
    input: {
      "<feed>": "a feed's symbol, such as BTC/USD",
      "--tick <price>": required("the step of prices, such as 0.5"),
      "--lot <size>": required("the step of sizes, such as 0.001"),
      "--asset <asset>": "the asset of margin; default: the one that the feed's symbol ends with",
      "--isolated": "an account that holds it can hold nothing else; this never changes",
      ...termFields((listed) => `; default: ${listed}`),
    },
    examples: ["perp contract open SOL/USD --tick 0.01 --lot 0.1 --initial-rate 20% --cap 2000000 --from 0"],
    async run(client, { feed, tick, lot, asset, isolated, ...terms }) {
      const index = await clientOf(terms).use(oracles).oracles.index(feed, { prove: false });
      warnOf(coarseTickWarningOf(tick, index.price));
      return client.openContract({ feed, tick, lot, asset, isolated, ...termsIn(terms) });
    },
    text: (result, { feed }) => governedText(result, ["listed", "the listing of"], `a perpetual on ${feed}`),
  }),
  "perp contract set": send({
    about: "change a contract's rate, cap or fees, or announce that; what is left out stays",
    input: { ...MARKET, ...termFields(() => "") },
    examples: ["perp contract set BTC-PERP --cap 20000000 --from 0"],
    run: (client, { market, ...terms }) => client.setTerms({ market, ...termsIn(terms) }),
    text: (result, { market }) => governedText(result, ["changed", "a change of"], `the terms of ${market}`),
  }),
  "perp contract tick": send({
    about: "change a contract's tick, or announce that; positions and stops stay, and orders end",
    input: {
      ...MARKET,
      "<tick>": "the new step of prices",
      "--lot <size>": "a multiple of the present lot, if the tick needs a larger one",
    },
    examples: ["perp contract tick BTC-PERP 0.1 --from 0"],
    async run(client, { market, tick, lot, node }) {
      await warnOfCoarseTick({ name: market, tick, node });
      return client.setTick({ market, tick, lot, prove: false });
    },
    text: (result, { market, tick }) => governedText(result, ["changed", "a change of"], `the tick of ${market} to ${tick}`),
  }),
  "perp contract settle": send({
    about: "close all positions of a halted contract at one price, or announce that",
    input: { ...MARKET, "--price <price>": "within the marks of the hour of the halt and the hour before; default: the last mark" },
    examples: ["perp contract settle SOL-PERP --from 0", "perp contract settle SOL-PERP --price 142.5 --from 0"],
    run: (client, { market, price }) => client.settleContract({ market, price, prove: false }),
    text: (result, { market }) => governedText(result, ["began to settle", "the settlement of"], market),
  }),
  "perp contract lower-cap": send({
    about: "for the guardian: lower the cap on open interest at once",
    input: { ...MARKET, "<cap>": "the new cap, in the quote asset; 0 lets positions only shrink" },
    examples: ["perp contract lower-cap BTC-PERP 1000000 --seed-file guardian.seed"],
    run: (client, { market, cap }) => client.lowerCap({ market, cap, prove: false }),
    text: (_, { market, cap }) => `lowered the cap of ${market} to ${cap}`,
  }),
  "perp contract fund": send({
    about: "pay into a contract's insurance fund; only the venue can take it out, after a delisting",
    input: { ...MARKET, "<amount>": "in the quote asset" },
    examples: ["perp contract fund BTC-PERP 200000 --from 0"],
    run: (client, { market, amount }) => client.giveToFund({ market, amount, prove: false }),
    text: (_, { market, amount }) => `paid ${amount} into the fund of ${market}`,
    json: (_, { market, amount }) => ({ amount, market }),
  }),
  "perp contract withdraw-fund": send({
    about: "pay a settled contract's insurance fund to the fee account, or announce that",
    input: { "<feed>": "the contract's feed, such as BTC/USD", "--asset <asset>": "default: the one that the feed's symbol ends with" },
    examples: ["perp contract withdraw-fund SOL/USD --from 0"],
    run: (client, { feed, asset }) => client.withdrawFund({ feed, asset, prove: false }),
    text: (result, { feed }) => governedText(result, ["withdrew", "the withdrawal of"], `${result.amount} from the fund of ${feed}`),
  }),
  "perp contract collect": send({
    about: "pay the venue's part of the trading fees to the venue's account",
    input: { "[asset]": "default: the one in which the contracts are quoted" },
    examples: ["perp contract collect --from 0"],
    run: (client, { asset }) => client.collectFees({ asset, prove: false }),
    text: () => "paid the fees to the venue",
  }),
  "perp contract profit-wait": send({
    about: "set the time that profit waits before it can be withdrawn, or announce that",
    input: { "<time>": { about: "from 1h to 7d, in whole minutes", parse: waitFrom(PROFIT_WAIT_SECONDS.min) } },
    examples: ["perp contract profit-wait 12h --from 0"],
    run: (client, { time }) => client.setProfitWait({ seconds: time / 1_000, prove: false }),
    text: (result, { time }) => governedText(result, ["set", "a change of"], `the wait for profit to ${formatDuration(time)}`),
  }),
  "perp contract freeze-profits": send({
    about: "for the guardian: release no profit for a time; what was paid in can still leave",
    input: { "<time>": { about: "at most 7d; 0 ends a freeze", parse: waitFrom(0) } },
    examples: ["perp contract freeze-profits 3d --seed-file guardian.seed"],
    run: (client, { time }) => client.freezeProfits({ seconds: time / 1_000, prove: false }),
    text: (_, { time }) => (time === 0 ? "ended the freeze of profits" : `froze profits for ${formatDuration(time)}`),
  }),
};
