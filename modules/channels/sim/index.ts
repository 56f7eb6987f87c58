/** The part of channels in the simulator: parties who dispute, a model, invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../simulator/module_sim.ts";
import { namesModule } from "../../../simulator/modules/named.ts";
import { FEE_ASSET } from "../../../simulator/workload/genesis.ts";
import { channels } from "../api.ts";
import { createFollower } from "./follower.ts";
import { model } from "./model.ts";
import { PARAMETERS, partiesOf, startChannelTraffic } from "./traffic.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  model,
  genesis: (keys) => (namesModule(keys.scenario, channels.name) ? { spenders: Object.values(partiesOf(keys)) } : undefined),
  startTraffic: (context) => (namesModule(context.scenario, channels.name) ? startChannelTraffic(context) : undefined),
  createFollower: ({ ledger }) => createFollower({ ledger, feeAsset: FEE_ASSET }),
};
