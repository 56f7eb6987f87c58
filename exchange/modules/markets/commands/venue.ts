/** `sealstone spot market`: the list of markets, and what the venue does with them (X13). */

import type { MarketView } from "../../../../client/index.ts";
import { unlessUnserved } from "../../../../client/modules/errors.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { choiceOf } from "../../../../command/options.ts";
import { type InputOf, integer, required } from "../../../../command/sdk/command_input.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { answered } from "../../../../command/sdk/node_option.ts";
import type { MarketState } from "../../../../types/markets/terms.ts";
import type { Auctions } from "../../../client/markets/venue.ts";
import { marketViewOf } from "../../../client/markets/views.ts";
import { marketRpcOf } from "../../../command/sdk/catalog.ts";
import { warnOfCoarseTick } from "../../../command/sdk/coarse_tick.ts";
import { catalogToShow } from "../../../command/sdk/trading.ts";
import { venue as venueApi } from "../../../types/venue/venue.ts";
import { MARKET, RAW, read, type readerOf, send } from "./options.ts";
import * as raw from "./raw_text.ts";
import { describeMarkets, STATE_WORDS } from "./text.ts";

export const BATCH = {
  "--batch-ms <ms>": {
    about: "trade in one auction every so many ms; 1 is every block, 0 never; default: 1000 for a post-only contract",
    parse: integer(0, 2 ** 32 - 1),
  },
} as const;
const AUCTIONS = {
  ...BATCH,
  "--auction-in <seconds>": {
    about: "collect orders for this long before the first auction; without --batch-ms it is the only one",
    parse: integer(1, 2 ** 32 - 1),
  },
} as const;
const STATES = Object.values(STATE_WORDS);

export const MARKET_COMMANDS: CommandTable = {
  "spot market": {
    about: "list the markets; for the venue: open one, or set its state",
    examples: ["spot market open ETH/USD --tick 0.01 --lot 0.001 --from 0", "spot market set ETH/USD cancel-only --seed-file venue.seed"],
  },
  "spot market list": read({
    about: "list the markets with their best prices and terms",
    input: RAW,
    examples: ["spot market list", "spot market list --json"],
    run: async (_, input) => ({ list: answered(await marketRpcOf(input).markets(), input), catalog: await catalogToShow(input) }),
    text: ({ list, catalog }) => (catalog === undefined ? raw.describeMarkets(list) : describeMarkets(catalog.markets.map(marketViewOf))),
    json: ({ list }) => list,
  }),
  "spot market open": send({
    about: "open a market, and admit its assets if they are new to the markets",
    input: {
      "<symbol>": "BASE/QUOTE, such as ETH/USD; an asset without a symbol is named by its number",
      ...AUCTIONS,
      "--tick <price>": required("the step of prices, such as 0.01"),
      "--lot <size>": required("the step of sizes, such as 0.001"),
      "--minimum <value>": "the least value of an order; the first market in a quote asset fixes it for all; default: 10",
      "--state <state>": { about: `${STATES.join(", ")}; default: open`, parse: stateOf, fallback: stateOf("open") },
    },
    examples: ["spot market open ETH/USD --tick 0.01 --lot 0.001 --from 0"],
    async run(client, { symbol, tick, lot, minimum, state, ...input }) {
      await warnOfCoarseTick({ name: symbol, tick, node: input.node });
      return (await direct(client, "market")).open({ symbol, tick, lot, minimum, state, ...auctionsOf(input), prove: false });
    },
    text: (market) => describe("opened", market),
  }),
  "spot market set": send({
    about: "set a market's state; without an option for auctions, it trades continuously",
    input: { ...MARKET, "<state>": { about: "open; post-only, in which orders only rest; or cancel-only", parse: stateOf }, ...AUCTIONS },
    examples: ["spot market set ETH/USD cancel-only --seed-file venue.seed", "spot market set ETH/USD open --batch-ms 500 --from 0"],
    run: async (client, { market, state, ...input }) =>
      (await direct(client, "state")).setState({ market, state, ...auctionsOf(input), prove: false }),
    text: (market) => describe("changed", market),
  }),
  "spot market admit": send({
    about: "admit an asset before its first market, to choose the minimum order of markets that will be quoted in it",
    input: { "<asset>": "a symbol or a number", "--minimum <value>": required("the least value of an order in that asset, such as 0.005") },
    examples: ["spot market admit BTC --minimum 0.005 --from 0"],
    run: async (client, { asset, minimum }) => (await direct(client, "asset")).admit({ asset, minimum, prove: false }),
    text: ({ symbol }) => `admitted ${symbol}`,
  }),
};

const describe = (verb: string, market: MarketView): string => `${verb} ${market.symbol}\n${describeMarkets([market])}`;

const auctionsOf = ({ batchMs, auctionIn }: InputOf<typeof AUCTIONS>): Auctions => ({
  batchMs,
  auctionAtMs: auctionIn === undefined ? undefined : Date.now() + 1_000 * auctionIn,
});

/** The client for an operation of the venue. Where that must be announced (X64), the failure names the command for it. */
async function direct(client: ReturnType<typeof readerOf>, announced: "market" | "state" | "asset") {
  const keys = unlessUnserved(await client.use(venueApi).venue.status({}), "The venue's keys could not be read")?.value;
  if (keys !== undefined && (keys.threshold > 1 || keys.delayMs > 0))
    throw usageFailure(`this venue's operations need an announcement; make it with: sealstone venue announce ${announced}`);
  return client.markets;
}

/** Takes the words for people, and the names that the RPC uses. */
export function stateOf(text: string | undefined): MarketState {
  const names = Object.keys(STATE_WORDS) as MarketState[];
  const word = names.includes(text as MarketState)
    ? STATE_WORDS[text as MarketState]
    : choiceOf(text, { name: "the state", allowed: STATES, fallback: "open" });
  return names[STATES.indexOf(word)] as MarketState;
}
