/** Settlement's part of the simulator: dealers and an issuer, a model with invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { FEE_ASSET } from "../../../../chaos/workload/genesis.ts";
import { settlement } from "../api.ts";
import { collectDebt } from "./scripts.ts";
import { createTestOracle } from "./test_oracle.ts";
import { dealersOf, PARAMETERS, startSettlementWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  genesis: (keys) => (namesModule(keys.scenario, settlement.name) ? { spenders: dealersOf(keys) } : undefined),
  startWorkload: (context) => (namesModule(context.scenario, settlement.name) ? startSettlementWorkload(context) : undefined),
  createTestOracle: ({ ledger }) => createTestOracle({ ledger, feeAsset: FEE_ASSET }),
  scripts: (context) => [collectDebt(context)],
};
