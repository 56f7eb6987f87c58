/** `sealstone spot market list`, `ticker`, `book`, `orders` and `fills` read the markets. */

import process from "node:process";
import type { Command } from "commander";
import { type Fill, findMarket, markets, type Rpc, verifyFill } from "../../../client/index.ts";
import { bookViewOf, marketViewOf } from "../../../client/markets/views.ts";
import { clientOf, orFail } from "../../../node/cli/client.ts";
import { answered, lightClientOf, type NodeChoice, nodeOption, rpcOf } from "../../../node/cli/node_option.ts";
import { readSigner, resolveAccount } from "../../../node/cli/testnet_account.ts";
import {
  asUsage,
  catalogToShow,
  marketNumberOf,
  print,
  type Reading,
  readCatalog,
  subaccountOf,
  type Trading,
  withRaw,
  withSigner,
  withSubaccount,
} from "../../../node/cli/trading.ts";
import { usageFailure } from "../../../node/command/failure.ts";
import { integerOf } from "../../../node/command/options.ts";
import * as raw from "./raw_text.ts";
import { findSubaccount, found, servedBy } from "./sending.ts";
import * as text from "./text.ts";

export function addMarketList(market: Command): void {
  withRaw(market.command("list").description("list the markets with their best prices and terms")).action(async (options: Reading) => {
    const list = answered(await rpcOf(options).markets(), options);
    const catalog = await catalogToShow(options);
    print(options, list, catalog === undefined ? raw.describeMarkets(list) : text.describeMarkets(catalog.markets.map(marketViewOf)));
  });
}

export function addReading(spot: Command): void {
  spot
    .command("ticker")
    .description("show the last price, the best prices and the figures of the last 24 hours")
    .argument("[market]", "a symbol such as ETH/USD, or a number; default: all markets")
    .option("--json", "print a JSON list, in decimals")
    .addOption(nodeOption())
    .action(ticker);
  withRaw(spot.command("book").description("show a market's order book"))
    .argument("<market>", "a symbol such as ETH/USD, or a number")
    .option("--depth <prices>", "price levels on each side; default: 10")
    .option("--follow", "print the book again whenever it changes, in decimals; with --json, one line each")
    .action(book);
  withRaw(withSubaccount(spot.command("orders").description("show your balances in the markets, and your open orders"))).action(orders);
  withRaw(withSigner(spot.command("fills").description("list the trades of an account, the newest first")))
    .argument("[account]", "64 hex digits, or on a testnet an index; default: yours")
    .option("--count <trades>", "how many; default: 20")
    .option("--prove", "check each trade against what the validators certified")
    .action(fills);
}

async function ticker(name: string | undefined, options: Reading): Promise<void> {
  const client = clientOf(options).use(markets);
  // Each ticker is a request, and there may be a thousand options.
  const all = async () => (await readCatalog(options)).markets.flatMap(({ market, series }) => (series === undefined ? market : []));
  const names = name === undefined ? await all() : [name];
  // Fails on a chain without the module, where no market could be opened either.
  if (names.length === 0) answered(await rpcOf(options).markets(), options);
  const tickers = [];
  for (const each of names) tickers.push(await orFail(client.markets.ticker(each)));
  print(options, tickers, text.describeTickers(tickers));
}

async function book(name: string, options: Reading & { readonly depth?: string; readonly follow?: true }): Promise<void> {
  const depth = integerOf(options.depth, { name: "--depth", min: 1, max: 1_000, fallback: 10 });
  if (options.follow === true) return orFail(followBook(name, { ...options, depth }));
  const market = await marketNumberOf(name, { name: "the market", node: options.node });
  const levels = answered(await rpcOf(options).book({ market, depth }), options);
  const catalog = await catalogToShow(options, name);
  const view = catalog && asUsage(() => bookViewOf(findMarket(catalog, market), levels));
  print(options, levels, view === undefined ? raw.describeBook(levels) : text.describeBook(view));
}

async function followBook(name: string, options: Reading & { readonly depth: number }): Promise<void> {
  if (options.raw === true) throw usageFailure("--follow prints decimals; for ticks and lots, read /v1/events?types=depth");
  // A reader such as `head` ends the command by closing the pipe.
  const closed = new AbortController();
  process.stdout.on("error", () => closed.abort());
  for await (const view of clientOf(options).use(markets).markets.depth(name, { depth: options.depth, signal: closed.signal }))
    process.stdout.write(`${options.json === true ? JSON.stringify(view) : `${text.describeBook(view)}\n`}\n`);
}

async function orders(options: Trading): Promise<void> {
  const own = { number: subaccountOf(options), owner: (await readSigner(options)).id };
  const ofOwn = await findSubaccount(own, options);
  const served = ofOwn === undefined ? await servedBy(own.owner, options) : undefined;
  const held = served === undefined ? ofOwn : await findSubaccount(served, options);
  if (held === undefined) throw usageFailure(raw.NO_SUBACCOUNT);
  const { certified: _, ...shown } = held;
  const catalog = await catalogToShow(options);
  print(options, shown, catalog === undefined ? raw.describeSubaccount(shown) : asUsage(() => text.describeSubaccount(catalog, shown)));
}

async function fills(account: string | undefined, options: Trading & { readonly count?: string; readonly prove?: true }): Promise<void> {
  const owner =
    account === undefined ? (await readSigner(options)).id : await resolveAccount(account, { name: "the account", node: options.node });
  const count = integerOf(options.count, { name: "--count", min: 1, max: 100, fallback: 20 });
  const rpc = rpcOf(options);
  const page = answered(await rpc.fills({ account: owner, count }), options);
  const proven = options.prove === true ? await proveAll(rpc, options, page.fills) : undefined;
  const catalog = await catalogToShow(options);
  const lines = page.fills.map((fill, index) => {
    const line = catalog === undefined ? raw.describeFill(fill, owner) : asUsage(() => text.describeFill(catalog, owner, fill));
    return proven === undefined ? line : `${line}  ${proven[index]}`;
  });
  const reported = page.fills.map((fill, index) => (proven === undefined ? fill : { ...fill, proven: proven[index] }));
  print(options, { ...page, fills: reported }, lines.join("\n") || "no trades");
}

/** For each trade "proven", or why it is not. */
async function proveAll(rpc: Rpc, options: NodeChoice, trades: readonly Fill[]): Promise<readonly string[]> {
  const { chainId } = answered(await rpc.genesis(), options);
  const light = lightClientOf(rpc, chainId);
  const results: string[] = [];
  for (const trade of trades) {
    const shown = await found(() => rpc.marketEvent(trade));
    if (shown === undefined) {
      results.push("not certified yet");
      continue;
    }
    const known = await light.trustOf(shown);
    const proven = known.ok ? verifyFill(trade, shown, known.trust) : known;
    results.push(proven.ok ? "proven" : proven.reason);
  }
  return results;
}
