/** The commands of options. */

import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { requireRange } from "../../../../node/config/plan_values.ts";
import { DEFAULT_OPTIONS_PARAMETERS, PARAMETER_SECONDS_MAX } from "../wire/series.ts";
import { SERIES_COMMANDS } from "./series.ts";
import { VAULT_COMMANDS } from "./vault.ts";

export const commands: ModuleCommands = {
  planDefaults: () => DEFAULT_OPTIONS_PARAMETERS,
  planForm: {
    check(values: Readonly<Record<"windowSeconds" | "restSeconds", number>>) {
      for (const [name, seconds] of Object.entries(values)) requireRange(seconds, { name, min: 1, max: PARAMETER_SECONDS_MAX });
    },
  },
  table: {
    options: {
      about: "trade dated futures and options, and see their Greeks",
      examples: ["options chain BTC", "options buy 0.5 BTC-25DEC26-60000-C --from 1", "options portfolio --from 1"],
    },
    ...SERIES_COMMANDS,
    ...VAULT_COMMANDS,
  },
};
