/** The members' part of the simulator: model, owners' requests and planted bugs. Epochs belong to the engine, so their scenarios are in
 *  `simulator/epochs/`. */

import type { ModuleSim } from "../../../chaos/module_sim.ts";
import { createMembersModel } from "./module_model.ts";
import { RECEIPT_RULES, readMemberRequest } from "./requests.ts";
import { legacyOperations, scripts } from "./scripts.ts";
import { ownersOf, startMemberWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  genesis: (context) => ({ feePayers: ownersOf(context) }),
  createModel: createMembersModel,
  createReceiptRules: () => RECEIPT_RULES,
  readTransaction: readMemberRequest,
  startWorkload: startMemberWorkload,
  legacyOperations,
  scripts,
};
