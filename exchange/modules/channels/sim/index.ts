/** The part of channels in the simulator: parties who dispute, a model, invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import type { MutationCase } from "../../../../chaos/modules/mutation_hooks.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { FEE_ASSET } from "../../../../chaos/workload/genesis.ts";
import { channels } from "../api.ts";
import { DISPUTE_SEEDS, runDispute } from "./disputes.ts";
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
  mutationCase: (index) => (index === 0 ? DISPUTES : undefined),
};

/** A simulated cluster cannot run the parties' own code, which is asynchronous. So their disputes come before the seeds. */
const DISPUTES: MutationCase = {
  name: { index: 0, name: "channels disputes", replay: ["exchange/modules/channels/test/disputes.test.ts"] },
  async run() {
    for (let seed = 1; seed <= DISPUTE_SEEDS; seed++) {
      const detail = await runDispute(seed);
      if (detail !== undefined) return { invariant: "channels", kind: "safety", detail };
    }
    return undefined;
  },
};
