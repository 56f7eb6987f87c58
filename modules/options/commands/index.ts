/** The commands of options. */

import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { requireRange } from "../../../node/config/plan_values.ts";
import { DEFAULT_OPTIONS_PARAMETERS, PARAMETER_SECONDS_MAX } from "../wire/series.ts";
import { addOrders, addReads, addVenue } from "./series.ts";
import { addVault } from "./vault.ts";

export const commands: ModuleCommands = {
  add(program) {
    const options = program.command("options").description("trade dated futures and options, and see their Greeks");
    for (const add of [addReads, addOrders, addVenue, addVault]) add(options);
  },
  planDefaults: () => DEFAULT_OPTIONS_PARAMETERS,
  planForm: {
    check(values: Readonly<Record<"windowSeconds" | "restSeconds", number>>) {
      for (const [name, seconds] of Object.entries(values)) requireRange(seconds, { name, min: 1, max: PARAMETER_SECONDS_MAX });
    },
  },
  earlierNames: { vault: "options vault" },
  examples: {
    options: ["options chain BTC", "options buy 0.5 BTC-25DEC26-60000-C --from 1", "options portfolio --from 1"],
    "options expiries": ["options expiries"],
    "options chain": ["options chain BTC", "options chain BTC 25DEC26 --json"],
    "options series": ["options series BTC 25DEC26"],
    "options portfolio": ["options portfolio --from 1", "options portfolio ACCOUNT --subaccount 2 --json"],
    "options buy": ["options buy 0.5 BTC-25DEC26-60000-C --from 1", "options buy 0.1 BTC-25DEC26 --price 61000 --from 1"],
    "options sell": ["options sell 0.5 BTC-25DEC26-55000-P --price 1200 --from 1"],
    "options close": ["options close BTC-25DEC26-60000-C --from 1"],
    "options cancel": ["options cancel --market BTC-25DEC26-55000-P --from 1"],
    "options list": [
      "options list BTC 25DEC26 55000 60000 65000 --future --from 0",
      "options list BTC 25DEC26 50000 --kinds puts --auction 10s --from 0",
    ],
    "options settle": ["options settle BTC 25DEC26 --from 0"],
    "options vault": ["options vault list", "options vault join 1 500 --from 1"],
    "options vault list": ["options vault list"],
    "options vault show": ["options vault show 1 --from 1"],
    "options vault join": ["options vault join 1 500 --from 1"],
    "options vault leave": ["options vault leave 1 --from 1"],
    "options vault open": ["options vault open BTC 100000 --tenor-days 7 --from 2"],
    "options vault sell": ["options vault sell 1 BTC-25DEC26-50000-P --from 2"],
  },
};
