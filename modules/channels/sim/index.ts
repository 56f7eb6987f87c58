/** The part of channels in the simulator: parties who dispute, a model, invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../simulator/module_sim.ts";
import { namesModule } from "../../../simulator/modules/named.ts";
import { FEE_ASSET } from "../../../simulator/workload/genesis.ts";
import { channels } from "../api.ts";
import { model } from "./model.ts";
import { createTestOracle } from "./test_oracle.ts";
import { PARAMETERS, partiesOf, startChannelWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  model,
  genesis: (keys) => (namesModule(keys.scenario, channels.name) ? { spenders: Object.values(partiesOf(keys)) } : undefined),
  startWorkload: (context) => (namesModule(context.scenario, channels.name) ? startChannelWorkload(context) : undefined),
  createTestOracle: ({ ledger }) => createTestOracle({ ledger, feeAsset: FEE_ASSET }),
};
