/** The subcommands of `sealstone options`. They name series by their symbols (X105). */

import { usageFailure } from "../../../../command/failure.ts";
import { ACCOUNT, duration, oneOf } from "../../../../command/sdk/command_input.ts";
import { command } from "../../../../command/sdk/command_table.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import { print } from "../../../command/sdk/trading.ts";
import { EXPIRY_RULE } from "../../../types/markets/series_symbols.ts";
import { OWN } from "../../margin/commands/options.ts";
import { describeCancel, ORDER, REDUCE_ONLY, reportOrder, termsOf } from "../../margin/commands/trading.ts";
import { orderId, sizeFirst } from "../../markets/commands/options.ts";
import { governedText } from "../../venue/commands/governed.ts";
import { read, SERIES, send, signerOf, UNDERLYING } from "./client.ts";
import { describeChains, describeCover, describeExpiries, describePortfolio, describeSeries, seriesIn } from "./text.ts";

const FILTER = { "[underlying]": `${UNDERLYING}; default: all`, "[expiry]": "such as 25DEC26 or 2026-12-25; default: all" } as const;
const EXPIRY = { "<underlying>": UNDERLYING, "<expiry>": EXPIRY_RULE } as const;

const order = (side: Side, examples: readonly string[]) =>
  command({
    about: `${side} an option or a dated future`,
    input: {
      "<size>": { about: "in the underlying, such as 0.5", parse: sizeFirst(`options ${side} 0.5 BTC-25DEC26-60000-C`) },
      ...SERIES,
      ...ORDER,
      ...REDUCE_ONLY,
      "--dry-run": "under segregated margin: show the cash that the order would tie up, and send nothing",
    },
    examples,
    async run({ series: market, size, reduceOnly, dryRun, ...input }) {
      if (dryRun !== true)
        return reportOrder(input, async () => (await signerOf(input))[side]({ ...termsOf(input), market, size, reduceOnly }));
      const preview = await (await signerOf(input)).preview({ market, side, size, price: input.price, subaccount: input.subaccount });
      print(input, preview, describeCover(preview));
    },
  });

export const SERIES_COMMANDS: CommandTable = {
  "options expiries": read({
    about: "list the expiries with their forwards and volatilities",
    examples: ["options expiries"],
    run: (client) => client.expiries(),
    text: describeExpiries,
  }),
  "options chain": read({
    about: "show the calls and puts at each strike",
    input: FILTER,
    examples: ["options chain BTC", "options chain BTC 25DEC26 --json"],
    run: (client, { underlying, expiry }) => client.chain({ underlying, expiry }),
    text: describeChains,
  }),
  "options series": read({
    about: "list futures and options by symbol, with their marks and Greeks",
    input: FILTER,
    examples: ["options series BTC 25DEC26"],
    run: async (client, { underlying, expiry }) => (await client.chain({ underlying, expiry })).flatMap(seriesIn),
    text: describeSeries,
  }),
  "options portfolio": read({
    about: "show a margin account's equity, Greeks, and positions in options, futures and perpetuals",
    input: { ...ACCOUNT, ...OWN },
    examples: ["options portfolio --from 1", "options portfolio ACCOUNT --subaccount 2 --json"],
    async run(client, { account: owner, subaccount }) {
      const portfolio = await client.portfolio({ owner, subaccount });
      if (portfolio !== undefined) return portfolio;
      throw usageFailure(
        `${subaccount === undefined ? "the subaccount for options" : `subaccount ${subaccount}`} holds no margin; deposit with: sealstone perp deposit 2000 --for options`,
      );
    },
    text: describePortfolio,
  }),
  "options buy": order("buy", ["options buy 0.5 BTC-25DEC26-60000-C --from 1", "options buy 0.1 BTC-25DEC26 --price 61000 --from 1"]),
  "options sell": order("sell", ["options sell 0.5 BTC-25DEC26-55000-P --price 1200 --from 1"]),
  "options close": command({
    about: "close a position with a reduce-only order",
    input: { ...SERIES, ...ORDER, "--size <size>": "in the underlying; default: all of it" },
    examples: ["options close BTC-25DEC26-60000-C --from 1"],
    run: ({ series: market, size, ...input }) =>
      reportOrder(input, async () => (await signerOf(input)).close({ ...termsOf(input), market, size })),
  }),
  "options cancel": send({
    about: "cancel an order, or all orders",
    input: {
      "[id]": { about: "the order's id; default: all orders, also those in perpetuals", parse: orderId },
      ...OWN,
      "--market <series>": "a symbol or a number; default: all",
    },
    examples: ["options cancel --market BTC-25DEC26-55000-P --from 1"],
    run: (client, { subaccount, market, id }) => client.cancel({ subaccount, market, ...(id === undefined ? {} : { id }), prove: false }),
    text: (_, input) => describeCancel(input),
  }),
  "options list": send({
    about: "for a key of the venue: list options and a future at once",
    input: {
      ...EXPIRY,
      "[strikes...]": "up to 64 prices, separated by spaces",
      "--kinds <kinds>": oneOf("what to list at each strike: both, calls or puts; default: both", ["both", "calls", "puts"]),
      "--future": "list the dated future too",
      "--ceiling <price>": "under segregated margin: the highest settlement price of a new expiry; default: twice the index",
      "--auction <time>": {
        about: "trade in an auction every so often, as a vault needs from 2s on; default: continuously",
        parse: duration({ plainUnit: "s", minMs: 1, maxMs: 3_600_000 }),
      },
      "--announce": "announce the listing, for more series than one key may list alone",
    },
    examples: [
      "options list BTC 25DEC26 55000 60000 65000 --future --from 0",
      "options list BTC 25DEC26 50000 --kinds puts --auction 10s --from 0",
    ],
    run: (client, { underlying, expiry, strikes, kinds = "both", future, ceiling, auction: auctionMs, announce }) =>
      client.list({ underlying, expiry, strikes, kinds, future, ceiling, auctionMs, announce, prove: false }),
    text: ({ announcement, symbols }) => governedText({ announcement }, ["listed", "the listing of"], symbols.join(", ")),
    json: ({ announcement, symbols }) => (announcement === undefined ? { symbols } : { announcement }),
  }),
  "options settle": send({
    about: "for the venue: close all series of an expiry before its time, or announce that",
    input: EXPIRY,
    examples: ["options settle BTC 25DEC26 --from 0"],
    run: (client, { underlying, expiry }) => client.settleExpiry({ underlying, expiry, prove: false }),
    text: (result, { underlying, expiry }) => governedText(result, ["began to settle", "the settlement of"], `${underlying} ${expiry}`),
  }),
};
