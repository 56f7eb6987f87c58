/** `sealstone market open`, `set` and `admit`: what the venue does (X13). */

import type { Command } from "commander";
import { type MarketsClient, type MarketView, markets, type Receipt } from "../../../client/index.ts";
import type { Auctions } from "../../../client/markets/venue.ts";
import { clientOf, sent } from "../../../node/cli/client.ts";
import { nodeOption } from "../../../node/cli/node_option.ts";
import { readSigner } from "../../../node/cli/testnet_account.ts";
import { choiceOf, integerOf } from "../../../node/command/options.ts";
import type { MarketState } from "../../../types/markets/markets.ts";
import { print, type Trading, withSigner } from "./options.ts";
import { describeMarkets, STATE_WORDS } from "./text.ts";

interface AuctionOptions extends Trading {
  readonly batchMs?: string;
  readonly auctionIn?: string;
}

interface OpenOptions extends AuctionOptions {
  readonly tick: string;
  readonly lot: string;
  readonly minimum?: string;
  readonly state?: string;
}

const STATES = Object.values(STATE_WORDS);

export function addVenue(program: Command): void {
  const market = program.command("market").description("for the venue: open a market, or set its state");
  const add = (name: string, about: string): Command => withSigner(market.command(name).description(about)).addOption(nodeOption());
  withAuctions(add("open", "open a market, and admit its assets if they are new to the markets"))
    .argument("<symbol>", "BASE/QUOTE, such as ETH/USD; an asset without a symbol is named by its number")
    .requiredOption("--tick <price>", "the step of prices, such as 0.01")
    .requiredOption("--lot <size>", "the step of sizes, such as 0.001")
    .option("--minimum <value>", "the least value of an order; the first market in a quote asset fixes it for all; default: 10")
    .option("--state <state>", `${STATES.join(", ")}; default: open`)
    .action(async (symbol: string, options: OpenOptions) => {
      const { tick, lot, minimum } = options;
      const request = { symbol, tick, lot, minimum, state: stateOf(options.state), ...auctionsOf(options), prove: false };
      report(options, "opened", await sent((await venueOf(options)).open(request)));
    });
  withAuctions(add("set", "set a market's state; without an option for auctions, it trades continuously"))
    .argument("<market>", "a symbol such as ETH/USD, or a number")
    .argument("<state>", "open; post-only, in which orders only rest; or cancel-only")
    .action(async (name: string, state: string, options: AuctionOptions) => {
      const request = { market: name, state: stateOf(state), ...auctionsOf(options), prove: false };
      report(options, "changed", await sent((await venueOf(options)).setState(request)));
    });
  add("admit", "admit an asset before its first market, to choose the minimum order of markets that will be quoted in it")
    .argument("<asset>", "a symbol or a number")
    .requiredOption("--minimum <value>", "the least value of an order in that asset, such as 0.005")
    .action(async (name: string, options: Trading & { readonly minimum: string }) => {
      const { receipt, ...asset } = await sent((await venueOf(options)).admit({ asset: name, minimum: options.minimum, prove: false }));
      print(options, { ...asset, hash: receipt.hash, height: receipt.height }, `Block ${receipt.height}: admitted ${asset.symbol}`);
    });
}

const withAuctions = (command: Command): Command =>
  command
    .option("--batch-ms <ms>", "trade in one auction every so many ms; 1 is every block")
    .option("--auction-in <seconds>", "collect orders for this long before the first auction; without --batch-ms it is the only one");

function auctionsOf({ batchMs, auctionIn }: AuctionOptions): Auctions {
  const numberOf = (text: string, name: string): number => integerOf(text, { name, min: 1, max: 2 ** 32 - 1, fallback: 0 });
  return {
    batchMs: batchMs === undefined ? undefined : numberOf(batchMs, "--batch-ms"),
    auctionAtMs: auctionIn === undefined ? undefined : Date.now() + 1_000 * numberOf(auctionIn, "--auction-in"),
  };
}

const venueOf = async (options: Trading): Promise<MarketsClient> => clientOf(options, await readSigner(options)).use(markets).markets;

/** Takes the words for people, and the names that the RPC uses. */
function stateOf(text: string | undefined): MarketState {
  const names = Object.keys(STATE_WORDS) as MarketState[];
  const word = names.includes(text as MarketState)
    ? STATE_WORDS[text as MarketState]
    : choiceOf(text, { name: "the state", allowed: STATES, fallback: "open" });
  return names[STATES.indexOf(word)] as MarketState;
}

function report(options: Trading, verb: string, { receipt, ...market }: MarketView & { readonly receipt: Receipt }): void {
  const { hash, height } = receipt;
  print(options, { ...market, hash, height }, `Block ${height}: ${verb} ${market.symbol}\n${describeMarkets([market])}`);
}
