/** The subcommands of `sealstone options`. They name series by their symbols (X105). */

import type { Command } from "commander";
import { orFail, sent } from "../../../node/cli/client.ts";
import { nodeOption } from "../../../node/cli/node_option.ts";
import { numberOf, print, withSigner } from "../../../node/cli/trading.ts";
import { durationOf } from "../../../node/command/duration.ts";
import { usageFailure } from "../../../node/command/failure.ts";
import { choiceOf } from "../../../node/command/options.ts";
import { EXPIRY_RULE } from "../../../types/markets/series_symbols.ts";
import { ACCOUNT, addOwn, type Options, own, report, subaccountIn } from "../../margin/commands/options.ts";
import { type OrderOptions, reportOrder, termsOf, withOrderOptions } from "../../margin/commands/trading.ts";
import { reportGoverned } from "../../venue/commands/governed.ts";
import { ownerToRead, readerOf, SERIES, signerOf, UNDERLYING } from "./client.ts";
import { describeChains, describeExpiries, describePortfolio, describeSeries, seriesIn } from "./text.ts";

type ListOptions = Options & { readonly kinds?: string; readonly future?: true; readonly auction?: string; readonly announce?: true };

const AUCTION = { name: "--auction", plainUnit: "s", minMs: 1, maxMs: 3_600_000 } as const;

export function addReads(parent: Command): void {
  const add = (name: string, about: string): Command => parent.command(name).description(about).addOption(nodeOption());
  const filtered = (command: Command): Command =>
    command.argument("[underlying]", `${UNDERLYING}; default: all`).argument("[expiry]", "such as 25DEC26 or 2026-12-25; default: all");
  add("expiries", "list the expiries with their forwards and volatilities").action(async (options: Options) => {
    const expiries = await orFail(readerOf(options).expiries());
    print(options, expiries, describeExpiries(expiries));
  });
  filtered(add("chain", "show the calls and puts at each strike")).action(
    async (underlying: string | undefined, expiry: string | undefined, options: Options) => {
      const chains = await orFail(readerOf(options).chain({ underlying, expiry }));
      print(options, chains, describeChains(chains));
    },
  );
  filtered(add("series", "list futures and options by symbol, with their marks and Greeks")).action(
    async (underlying: string | undefined, expiry: string | undefined, options: Options) => {
      const series = (await orFail(readerOf(options).chain({ underlying, expiry }))).flatMap(seriesIn);
      print(options, series, describeSeries(series));
    },
  );
  addOwn(parent, "portfolio", "show a margin account's equity, Greeks, and positions in options, futures and perpetuals")
    .argument(...ACCOUNT)
    .action(async (account: string | undefined, options: Options) => {
      const subaccount = subaccountIn(options.subaccount, "--subaccount");
      const { client, owner } = await ownerToRead(account, options);
      const portfolio = await orFail(client.portfolio({ owner, subaccount }));
      if (portfolio === undefined)
        throw usageFailure(`subaccount ${subaccount} holds no margin; deposit with: sealstone perp deposit 2000`);
      print(options, portfolio, describePortfolio(portfolio));
    });
}

export function addOrders(parent: Command): void {
  for (const side of ["buy", "sell"] as const) {
    withOrderOptions(addOwn(parent, side, `${side} an option or a dated future`))
      .argument("<size>", "in the underlying, such as 0.5")
      .argument(...SERIES)
      .option("--reduce-only", "cut the order to the position, so that it never opens or reverses one")
      .action(async (size: string, market: string, options: OrderOptions) => {
        if (/[a-z]/i.test(size)) throw usageFailure(`the size comes first, as in: sealstone options ${side} 0.5 BTC-25DEC26-60000-C`);
        const order = { ...termsOf(options), market, size, reduceOnly: options.reduceOnly };
        await reportOrder(options, async () => (await signerOf(options))[side](order));
      });
  }
  withOrderOptions(addOwn(parent, "close", "close a position with a reduce-only order"))
    .argument(...SERIES)
    .option("--size <size>", "in the underlying; default: all of it")
    .action(async (market: string, options: OrderOptions) => {
      const order = { ...termsOf(options), market, size: options.size };
      await reportOrder(options, async () => (await signerOf(options)).close(order));
    });
  addOwn(parent, "cancel", "cancel an order, or all orders")
    .argument("[id]", "the order's id; default: all orders, also those in perpetuals")
    .option("--market <series>", "a symbol or a number; default: all")
    .action(async (id: string | undefined, options: Options & { readonly market?: string }) => {
      const { market } = options;
      const request = { ...own(options), market, ...(id === undefined ? {} : { id: numberOf(id, "the id") }) };
      const what = id === undefined ? `all orders${market === undefined ? "" : ` in ${market}`}` : `order ${id}`;
      report(options, await sent((await signerOf(options)).cancel(request)), `cancelled ${what}`);
    });
}

export function addVenue(parent: Command): void {
  const add = (name: string, about: string): Command =>
    withSigner(parent.command(name).description(about))
      .addOption(nodeOption())
      .argument("<underlying>", UNDERLYING)
      .argument("<expiry>", EXPIRY_RULE);
  add("list", "for a key of the venue: list options and a future at once")
    .argument("[strikes...]", "up to 64 prices, separated by spaces")
    .option("--kinds <kinds>", "what to list at each strike: both, calls or puts; default: both")
    .option("--future", "list the dated future too")
    .option("--auction <time>", "trade in an auction every so often, as a vault needs from 2s on; default: continuously")
    .option("--announce", "announce the listing, for more series than one key may list alone")
    .action(async (underlying: string, expiry: string, strikes: string[], options: ListOptions) => {
      const kinds = choiceOf<"both" | "calls" | "puts">(options.kinds, {
        name: "--kinds",
        allowed: ["both", "calls", "puts"],
        fallback: "both",
      });
      const auctionMs = options.auction === undefined ? undefined : durationOf(options.auction, AUCTION);
      const request = { underlying, expiry, strikes, kinds, future: options.future, auctionMs, announce: options.announce, prove: false };
      const { symbols, announcement, ...receipt } = await sent((await signerOf(options)).list(request));
      if (announcement === undefined) report(options, receipt, `listed ${symbols.join(", ")}`, { symbols });
      else reportGoverned(options, { receipt, announcement }, ["listed", "the listing of"], symbols.join(", "));
    });
  add("settle", "for the venue: close all series of an expiry at their last marks, or announce that").action(
    async (underlying: string, expiry: string, options: Options) => {
      const governed = await sent((await signerOf(options)).settleExpiry({ underlying, expiry, prove: false }));
      reportGoverned(options, governed, ["began to settle", "the settlement of"], `${underlying} ${expiry}`);
    },
  );
}
