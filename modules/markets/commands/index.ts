/** The commands of markets. */

import { isNotFound } from "../../../client/http.ts";
import { createRouteCaller } from "../../../client/route_caller.ts";
import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { answered, baseUrlOf, type NodeChoice, REQUEST_DEADLINE_MS } from "../../../node/cli/node_option.ts";
import { marketsFromJson, marketsSchema } from "../../../node/config/genesis_file.ts";
import { marketParametersCodec } from "../../../types/genesis.ts";
import { DEFAULT_MARKET_FIGURES } from "../../../types/markets/markets.ts";
import { marketsRoute } from "../../../types/markets/routes.ts";
import { findMarketsError, MARKETS_GENESIS_ADVICE } from "../state/genesis_markets.ts";
import { planForm } from "./plan_form.ts";
import { addReading } from "./reading.ts";
import { addTrading } from "./trading.ts";
import { addVenue } from "./venue.ts";

export const commands: ModuleCommands = {
  planForm,
  planDefaults: ({ amountOf }) => ({ subaccountFee: amountOf(-2), ...DEFAULT_MARKET_FIGURES }),
  add(program, ending) {
    addReading(program);
    addTrading(program, ending);
    addVenue(program);
  },
  planParameters,
  planDraft,
  examples: {
    markets: ["markets", "markets --json"],
    ticker: ["ticker ETH/USD"],
    book: ["book ETH/USD --depth 5", "book ETH/USD --follow"],
    orders: ["orders --from 1"],
    fills: ["fills ACCOUNT --count 50", "fills --seed-file alice.seed --prove"],
    buy: ["buy 0.5 ETH/USD --from 1", "buy 0.5 ETH/USD --price 99.50 --seed-file alice.seed --dry-run"],
    sell: ["sell 0.5 ETH/USD --price 101 --mode postOnly --from 1", "sell 50 ETH/USD --price 101 --visible 2 --from 1"],
    cancel: ["cancel --from 1", "cancel 7 --seed-file alice.seed"],
    deposit: ["deposit 500 USD --from 1"],
    withdraw: ["withdraw 0.5 ETH --from 1"],
    "order-limit": ["order-limit 50000 USD --from 1"],
    place: ["place sell --seed-file alice.seed --market 1 --size 2000 --price 10500 --mode postOnly"],
    market: ["market open ETH/USD --tick 0.01 --lot 0.001 --from 0", "market set ETH/USD cancel-only --seed-file venue.seed"],
    "market open": ["market open ETH/USD --tick 0.01 --lot 0.001 --from 0"],
    "market set": ["market set ETH/USD cancel-only --seed-file venue.seed", "market set ETH/USD open --batch-ms 500 --from 0"],
    "market admit": ["market admit BTC --minimum 0.005 --from 0"],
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
