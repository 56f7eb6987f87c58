/** `sealstone spot market open`, `set` and `admit`: what the venue does (X13). */

import type { Command } from "commander";
import { type MarketsClient, type MarketView, markets, type Receipt } from "../../../client/index.ts";
import type { Auctions } from "../../../client/markets/venue.ts";
import { clientOf, sent } from "../../../node/cli/client.ts";
import { nodeOption } from "../../../node/cli/node_option.ts";
import { readSigner } from "../../../node/cli/testnet_account.ts";
import { print, type Trading, withSigner } from "../../../node/cli/trading.ts";
import { usageFailure } from "../../../node/command/failure.ts";
import { choiceOf, integerOf } from "../../../node/command/options.ts";
import type { MarketState } from "../../../types/markets/markets.ts";
import { venue as venueApi } from "../../../types/venue/venue.ts";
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

export const BATCH = ["--batch-ms <ms>", "trade in one auction every so many ms; 1 is every block"] as const;
const STATES = Object.values(STATE_WORDS);

export function addVenue(market: Command): void {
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
      report(options, "opened", await direct(options, "market", (venue) => venue.open(request)));
    });
  withAuctions(add("set", "set a market's state; without an option for auctions, it trades continuously"))
    .argument("<market>", "a symbol such as ETH/USD, or a number")
    .argument("<state>", "open; post-only, in which orders only rest; or cancel-only")
    .action(async (name: string, state: string, options: AuctionOptions) => {
      const request = { market: name, state: stateOf(state), ...auctionsOf(options), prove: false };
      report(options, "changed", await direct(options, "state", (venue) => venue.setState(request)));
    });
  add("admit", "admit an asset before its first market, to choose the minimum order of markets that will be quoted in it")
    .argument("<asset>", "a symbol or a number")
    .requiredOption("--minimum <value>", "the least value of an order in that asset, such as 0.005")
    .action(async (name: string, options: Trading & { readonly minimum: string }) => {
      const { receipt, ...asset } = await direct(options, "asset", (venue) =>
        venue.admit({ asset: name, minimum: options.minimum, prove: false }),
      );
      print(options, { ...asset, hash: receipt.hash, height: receipt.height }, `Block ${receipt.height}: admitted ${asset.symbol}`);
    });
}

const withAuctions = (command: Command): Command =>
  command
    .option(...BATCH)
    .option("--auction-in <seconds>", "collect orders for this long before the first auction; without --batch-ms it is the only one");

export function auctionsOf({ batchMs, auctionIn }: AuctionOptions): Auctions {
  const numberOf = (text: string, name: string): number => integerOf(text, { name, min: 1, max: 2 ** 32 - 1, fallback: 0 });
  return {
    batchMs: batchMs === undefined ? undefined : numberOf(batchMs, "--batch-ms"),
    auctionAtMs: auctionIn === undefined ? undefined : Date.now() + 1_000 * numberOf(auctionIn, "--auction-in"),
  };
}

/** Sends an operation of the venue. Where that must be announced (X64), nothing is sent, and the failure names the command for it. */
async function direct<T>(
  options: Trading,
  announced: "market" | "state" | "asset",
  send: (venue: MarketsClient) => Promise<T>,
): Promise<T> {
  const client = clientOf(options, await readSigner(options));
  const keys = await client.use(venueApi).venue.status({});
  if (keys.ok && keys.value !== undefined && (keys.value.threshold > 1 || keys.value.delayMs > 0))
    throw usageFailure(`this venue's operations need an announcement; make it with: sealstone venue announce ${announced}`);
  return sent(send(client.use(markets).markets));
}

/** Takes the words for people, and the names that the RPC uses. */
export function stateOf(text: string | undefined): MarketState {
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
