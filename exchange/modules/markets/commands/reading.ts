/** `sealstone spot ticker`, `book`, `orders` and `fills` read the markets. */

import process from "node:process";
import { type Fill, findMarket, type Rpc, verifyFill } from "../../../../client/index.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { ACCOUNT, type InputOf, integer, NODE, SIGNER } from "../../../../command/sdk/command_input.ts";
import { command } from "../../../../command/sdk/command_table.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { answered, lightClientOf, type NodeChoice } from "../../../../command/sdk/node_option.ts";
import { readSigner } from "../../../../command/sdk/testnet_account.ts";
import { bookViewOf } from "../../../client/markets/views.ts";
import { marketRpcOf, readCatalog } from "../../../command/sdk/catalog.ts";
import { asUsage, catalogToShow, marketNumberOf, print, type Reading } from "../../../command/sdk/trading.ts";
import { MARKET, RAW, read, readerOf, SUBACCOUNT, type Trading } from "./options.ts";
import * as raw from "./raw_text.ts";
import { findSubaccount, found, servedBy } from "./sending.ts";
import * as text from "./text.ts";

const FILLS = {
  ...ACCOUNT,
  ...SIGNER,
  ...RAW,
  "--count <trades>": { about: "how many; default: 20", parse: integer(1, 100), fallback: 20 },
  "--prove": "check each trade against what the validators certified",
} as const;

export const READING_COMMANDS: CommandTable = {
  "spot ticker": read({
    about: "show the last price, the best prices and the figures of the last 24 hours",
    input: {
      "[market]": "a symbol such as ETH/USD, or a number; default: all markets",
      "--json": "print a JSON list, in decimals",
      ...NODE,
    },
    examples: ["spot ticker ETH/USD"],
    async run(client, { market: name, ...input }) {
      // Each ticker is a request, and there may be a thousand options.
      const all = async () => (await readCatalog(input)).markets.flatMap(({ market, series }) => (series === undefined ? market : []));
      const names = name === undefined ? await all() : [name];
      // Fails on a chain without the module, where no market could be opened either.
      if (names.length === 0) answered(await marketRpcOf(input).markets(), input);
      const tickers = [];
      for (const each of names) tickers.push(await client.markets.ticker(each));
      return tickers;
    },
    text: text.describeTickers,
  }),
  "spot book": command({
    about: "show a market's order book",
    input: {
      ...MARKET,
      ...RAW,
      "--depth <prices>": { about: "price levels on each side; default: 10", parse: integer(1, 1_000), fallback: 10 },
      "--follow": "print the book again whenever it changes, in decimals; with --json, one line each",
    },
    examples: ["spot book ETH/USD --depth 5", "spot book ETH/USD --follow"],
    async run({ market: name, ...input }) {
      if (input.follow === true) return followBook(name, input);
      const market = await marketNumberOf(name, { name: "the market", node: input.node });
      const levels = answered(await marketRpcOf(input).book({ market, depth: input.depth }), input);
      const catalog = await catalogToShow(input, name);
      const view = catalog && asUsage(() => bookViewOf(findMarket(catalog, market), levels));
      const ceiling = catalog === undefined ? "" : text.describeCeilings(catalog, [{ market }]);
      print(input, levels, view === undefined ? raw.describeBook(levels) : text.describeBook(view) + ceiling);
    },
  }),
  "spot orders": command({
    about: "show your balances in the markets, and your open orders",
    input: { ...SUBACCOUNT, ...RAW },
    examples: ["spot orders --from 1"],
    run: orders,
  }),
  "spot fills": command({
    about: "list the trades of an account, the newest first",
    input: FILLS,
    examples: ["spot fills ACCOUNT --count 50", "spot fills --seed-file alice.seed --prove"],
    run: fills,
  }),
};

async function followBook(name: string, options: Reading & { readonly depth: number }): Promise<void> {
  if (options.raw === true) throw usageFailure("--follow prints decimals; for ticks and lots, read /v1/events?types=depth");
  // A reader such as `head` ends the command by closing the pipe.
  const closed = new AbortController();
  process.stdout.on("error", () => closed.abort());
  for await (const view of readerOf(options).markets.depth(name, { depth: options.depth, signal: closed.signal }))
    process.stdout.write(`${options.json === true ? JSON.stringify(view) : `${text.describeBook(view)}\n`}\n`);
}

async function orders(options: Trading): Promise<void> {
  const own = { number: options.subaccount, owner: (await readSigner(options)).id };
  const ofOwn = await findSubaccount(own, options);
  const served = ofOwn === undefined ? await servedBy(own.owner, options) : undefined;
  const held = served === undefined ? ofOwn : await findSubaccount(served, options);
  if (held === undefined) throw usageFailure(raw.NO_SUBACCOUNT);
  const { certified: _, ...shown } = held;
  const catalog = await catalogToShow(options);
  print(options, shown, catalog === undefined ? raw.describeSubaccount(shown) : asUsage(() => text.describeSubaccount(catalog, shown)));
}

async function fills({ account, count, ...options }: InputOf<typeof FILLS>): Promise<void> {
  const owner = account ?? (await readSigner(options)).id;
  const rpc = marketRpcOf(options);
  const page = answered(await rpc.fills({ account: owner, count }), options);
  const proven = options.prove === true ? await proveAll(rpc, options, page.fills) : undefined;
  const catalog = await catalogToShow(options);
  const lines = page.fills.map((fill, index) => {
    const line = catalog === undefined ? raw.describeFill(fill, owner) : asUsage(() => text.describeFill(catalog, owner, fill));
    return proven === undefined ? line : `${line}  ${proven[index]}`;
  });
  const reported = page.fills.map((fill, index) => (proven === undefined ? fill : { ...fill, proven: proven[index] }));
  const ceilings = catalog === undefined ? "" : text.describeCeilings(catalog, page.fills);
  print(options, { ...page, fills: reported }, lines.join("\n") + ceilings || "no trades");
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
