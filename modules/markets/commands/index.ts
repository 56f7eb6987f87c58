/** The commands of markets. */

import { isNotFound } from "../../../client/http.ts";
import { createRouteCaller } from "../../../client/route_caller.ts";
import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { answered, baseUrlOf, type NodeChoice, REQUEST_DEADLINE_MS } from "../../../node/cli/node_option.ts";
import { HELP_GROUPS } from "../../../node/command/help_groups.ts";
import { marketsFromJson, marketsSchema } from "../../../node/config/genesis_file.ts";
import { marketParametersCodec } from "../../../types/genesis.ts";
import { DEFAULT_MARKET_FIGURES } from "../../../types/markets/markets.ts";
import { marketsRoute } from "../../../types/markets/routes.ts";
import { findMarketsError, MARKETS_GENESIS_ADVICE } from "../state/genesis_markets.ts";
import { planForm } from "./plan_form.ts";
import { addMarketList, addReading } from "./reading.ts";
import { addTrading } from "./trading.ts";
import { addVenue } from "./venue.ts";

export const commands: ModuleCommands = {
  planForm,
  planDefaults: ({ amountOf }) => ({ subaccountFee: amountOf(-2), ...DEFAULT_MARKET_FIGURES }),
  add(program, ending) {
    const spot = program
      .command("spot")
      .helpGroup(HELP_GROUPS.trading)
      .summary("trade in spot markets, and see their order books")
      .description("trade in spot markets, and see their order books");
    const market = spot.command("market").description("list the markets; for the venue: open one, or set its state");
    addMarketList(market);
    addVenue(market);
    addReading(spot);
    addTrading(spot, ending);
  },
  planParameters,
  planDraft,
  earlierNames: {
    markets: "spot market list",
    market: "spot market",
    ticker: "spot ticker",
    book: "spot book",
    orders: "spot orders",
    fills: "spot fills",
    buy: "spot buy",
    sell: "spot sell",
    cancel: "spot cancel",
    deposit: "spot deposit",
    withdraw: "spot withdraw",
    "order-limit": "spot order-limit",
    place: "spot place",
  },
  examples: {
    spot: ["spot market list", "spot book ETH/USD", "spot buy 0.5 ETH/USD --from 1", "spot orders --from 1"],
    "spot market list": ["spot market list", "spot market list --json"],
    "spot ticker": ["spot ticker ETH/USD"],
    "spot book": ["spot book ETH/USD --depth 5", "spot book ETH/USD --follow"],
    "spot orders": ["spot orders --from 1"],
    "spot fills": ["spot fills ACCOUNT --count 50", "spot fills --seed-file alice.seed --prove"],
    "spot buy": ["spot buy 0.5 ETH/USD --from 1", "spot buy 0.5 ETH/USD --price 99.50 --seed-file alice.seed --dry-run"],
    "spot sell": ["spot sell 0.5 ETH/USD --price 101 --mode postOnly --from 1", "spot sell 50 ETH/USD --price 101 --visible 2 --from 1"],
    "spot cancel": ["spot cancel --from 1", "spot cancel 7 --seed-file alice.seed"],
    "spot deposit": ["spot deposit 500 USD --from 1"],
    "spot withdraw": ["spot withdraw 0.5 ETH --from 1"],
    "spot order-limit": ["spot order-limit 50000 USD --from 1"],
    "spot place": ["spot place sell --seed-file alice.seed --market 1 --size 2000 --price 10500 --mode postOnly"],
    "spot market": [
      "spot market open ETH/USD --tick 0.01 --lot 0.001 --from 0",
      "spot market set ETH/USD cancel-only --seed-file venue.seed",
    ],
    "spot market open": ["spot market open ETH/USD --tick 0.01 --lot 0.001 --from 0"],
    "spot market set": [
      "spot market set ETH/USD cancel-only --seed-file venue.seed",
      "spot market set ETH/USD open --batch-ms 500 --from 0",
    ],
    "spot market admit": ["spot market admit BTC --minimum 0.005 --from 0"],
  },
};

/** UP11: an upgrade repeats the parameters that the chain has. A chain without markets gets the defaults. */
async function planDraft(choice: NodeChoice): Promise<unknown> {
  const answer = await createRouteCaller({ baseUrl: baseUrlOf(choice.node), deadlineMs: REQUEST_DEADLINE_MS })(marketsRoute, {});
  if (!answer.ok && isNotFound(answer)) return { venue: null, subaccountFee: null, ...DEFAULT_MARKET_FIGURES };
  const { venue = null, subaccountFee, orderUnitsMin = null, bandPpm = null, feeLevels } = answered(answer, choice);
  return { venue, subaccountFee: subaccountFee?.toString() ?? null, orderUnitsMin, bandPpm, feeLevels };
}

/** UP9: a plan gives the parameters as a genesis does. */
function planParameters(json: unknown): ReturnType<NonNullable<ModuleCommands["planParameters"]>> {
  const parsed = marketsSchema.safeParse(json);
  if (!parsed.success) return parsed.error.issues;
  const parameters = marketsFromJson(parsed.data);
  const error = findMarketsError(parameters);
  if (error === undefined) return marketParametersCodec.encode(parameters);
  return [{ path: [], message: MARKETS_GENESIS_ADVICE[error].replaceAll("markets.", "") }];
}
