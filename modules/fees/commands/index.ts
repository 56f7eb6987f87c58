/** The command of congestion fees, and their parameters in a plan. */

import type { ModuleCommands } from "../../../command/sdk/commands.ts";
import { answered, rpcOf } from "../../../command/sdk/node_option.ts";
import { parametersFrom } from "../parameters.ts";
import { addForecast, FORECAST_EXAMPLES } from "./forecast.ts";
import { planForm } from "./plan_form.ts";
import { addPrices } from "./prices.ts";

export const commands: ModuleCommands = {
  planDefaults: (terms) => ({ ...parametersFrom(terms), transactionTarget: undefined, gasTarget: undefined }),
  planForm,
  add(program) {
    const fees = program.command("fees").description("show the prices of transactions, and forecast the load");
    addPrices(fees);
    addForecast(fees);
  },
  examples: { fees: ["fees", "fees forecast"], "fees show": ["fees", "fees show --json"], "fees forecast": FORECAST_EXAMPLES },
  /** The floors are the fixed fees of genesis, and the operators choose the targets. */
  async planDraft(choice) {
    const { genesis } = answered(await rpcOf(choice).genesis(), choice);
    return { ...parametersFrom(genesis.parameters), transactionTarget: null, gasTarget: null };
  },
};
