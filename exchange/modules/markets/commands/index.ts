/** The commands of markets. */

import { isNotFound } from "../../../../client/http.ts";
import { createRouteCaller } from "../../../../client/route_caller.ts";
import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { answered, baseUrlOf, type NodeChoice, REQUEST_DEADLINE_MS } from "../../../../command/sdk/node_option.ts";
import { marketsFromJson, marketsSchema } from "../../../../node/config/genesis_file.ts";
import { marketParametersCodec } from "../../../../types/genesis.ts";
import { DEFAULT_MARKET_FIGURES } from "../../../../types/markets/parameters.ts";
import { readCatalog } from "../../../command/sdk/catalog.ts";
import { marketsRoute } from "../../../types/markets/routes.ts";
import { findMarketsError, MARKETS_GENESIS_HINTS } from "../state/genesis_markets.ts";
import { HISTORY_COMMANDS } from "./history.ts";
import { planForm } from "./plan_form.ts";
import { READING_COMMANDS } from "./reading.ts";
import { TRADING_COMMANDS } from "./trading.ts";
import { MARKET_COMMANDS } from "./venue.ts";

export const commands: ModuleCommands = {
  planForm,
  planDefaults: ({ amountOf }) => ({ subaccountFee: amountOf(-2), ...DEFAULT_MARKET_FIGURES }),
  planParameters,
  planDraft,
  async planMarkets({ node }) {
    const { markets } = await readCatalog({ node });
    return markets.flatMap(({ market, symbol, series }) => (series === undefined && !symbol.includes(" ") ? { market, symbol } : []));
  },
  table: {
    spot: {
      about: "trade in spot markets, and see their order books",
      examples: ["spot market list", "spot book ETH/USD", "spot buy 0.5 ETH/USD --from 1", "spot orders --from 1"],
    },
    ...MARKET_COMMANDS,
    ...READING_COMMANDS,
    ...TRADING_COMMANDS,
    ...HISTORY_COMMANDS,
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
  return [{ path: [], message: MARKETS_GENESIS_HINTS[error].replaceAll("markets.", "") }];
}
