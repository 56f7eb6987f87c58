/** The command of congestion fees, and their parameters in a plan. */

import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { answered, rpcOf } from "../../../node/cli/node_option.ts";
import { parametersFrom } from "../parameters.ts";
import { addPrices } from "./prices.ts";

export const commands: ModuleCommands = {
  add(program) {
    addPrices(program);
  },
  examples: { fees: ["fees", "fees --json"] },
  /** The floors are the fixed fees of genesis, and the operators choose the targets. */
  async planDraft(choice) {
    const { genesis } = answered(await rpcOf(choice).genesis(), choice);
    return { ...parametersFrom(genesis.parameters), transactionTarget: null, gasTarget: null };
  },
};
