/** The commands of markets. */

import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { addMarkets } from "./trading.ts";

export const commands: ModuleCommands = {
  add: addMarkets,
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
