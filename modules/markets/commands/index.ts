/** The commands of markets. */

import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { marketsFromJson, marketsSchema } from "../../../node/config/genesis_file.ts";
import { marketParametersCodec } from "../../../types/genesis.ts";
import { findMarketsError, MARKETS_GENESIS_ADVICE } from "../state/genesis_markets.ts";
import { addMarkets } from "./trading.ts";

export const commands: ModuleCommands = {
  add: addMarkets,
  planParameters,
  examples: {
    markets: ["markets --json"],
    book: ["book 1 --depth 5"],
    fills: ["fills ACCOUNT --count 50", "fills --seed-file alice.seed --prove"],
    orders: ["orders --seed-file alice.seed"],
    deposit: ["deposit --seed-file alice.seed --asset 1 --grains 500000000"],
    withdraw: ["withdraw --seed-file alice.seed --asset 1 --grains 1000000"],
    place: [
      "place buy --seed-file alice.seed --market 1 --size 2000",
      "place sell --seed-file alice.seed --market 1 --size 2000 --price 10500 --mode postOnly",
    ],
    cancel: ["cancel --seed-file alice.seed", "cancel 7 --seed-file alice.seed --market 1"],
  },
};

/** UP9: a plan gives the parameters as a genesis does. */
function planParameters(json: unknown): ReturnType<NonNullable<ModuleCommands["planParameters"]>> {
  const parsed = marketsSchema.safeParse(json);
  if (!parsed.success) return parsed.error.issues;
  const parameters = marketsFromJson(parsed.data);
  const error = findMarketsError(parameters);
  if (error === undefined) return marketParametersCodec.encode(parameters);
  return [{ path: [], message: MARKETS_GENESIS_ADVICE[error].replaceAll("markets.", "") }];
}
