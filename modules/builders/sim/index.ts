/** The builders' part of the simulator: a model, receipt rules and planted bugs. Bidding belongs to the engine, so its workload and its
 *  Byzantine strategies are in `simulator/`. */

import type { ModuleSim } from "../../../chaos/module_sim.ts";
import { BuildersModel } from "./model.ts";
import { createReceiptRules } from "./receipt_rules.ts";
import { legacyOperations, scripts } from "./scripts.ts";

export const sim: ModuleSim = {
  createModel: (context) => new BuildersModel(context),
  createReceiptRules,
  legacyOperations,
  scripts,
};
