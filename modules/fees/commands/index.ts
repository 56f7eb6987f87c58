/** The command of congestion fees, and their parameters in a plan. */

import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { answered, rpcOf } from "../../../node/cli/node_option.ts";
import { parametersFrom } from "../parameters.ts";
import { addForecast, FORECAST_EXAMPLES } from "./forecast.ts";
import { planForm } from "./plan_form.ts";
import { addPrices } from "./prices.ts";

export const commands: ModuleCommands = {
  planDefaults: (terms) => ({ ...parametersFrom(terms), transactionTarget: undefined, gasTarget: undefined }),
  planForm,
  add(program) {
    addPrices(program);
    addForecast(program);
  },
  examples: { fees: ["fees", "fees --json"], forecast: FORECAST_EXAMPLES },
  /** The floors are the fixed fees of genesis, and the operators choose the targets. */
  async planDraft(choice) {
    const { genesis } = answered(await rpcOf(choice).genesis(), choice);
    return { ...parametersFrom(genesis.parameters), transactionTarget: null, gasTarget: null };
  },
};
