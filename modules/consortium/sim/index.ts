/** The consortium's part of the simulator: its seeds, its clients, a model and planted bugs. */

import type { ModuleSim } from "../../../chaos/module_sim.ts";
import { obstaclesToConsortium } from "../../../chaos/modules/consortium_run.ts";
import { expandEpochSeed } from "../../../chaos/scenario/expand.ts";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { createStream } from "../../../chaos/trace/streams.ts";
import { isConsortiumRun } from "../../../chaos/workload/genesis.ts";
import { NO_CODE } from "../../../types/modules/consortium.ts";
import { model } from "./model.ts";
import { startConsortiumWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  model,
  parameters: NO_CODE,
  extendSeed: ({ seed }, withModules) => withModules(changingSetOf(seed)),
  startWorkload: (context) => (isConsortiumRun(context.scenario) ? startConsortiumWorkload(context) : undefined),
};

/** OG8: the first scenario with a changing validator set that needs no money, among those that this seed draws. */
function changingSetOf(seed: number): Scenario {
  const stream = createStream(seed, "expand/consortium");
  for (;;) {
    const scenario = expandEpochSeed(stream.below(2 ** 32));
    if (obstaclesToConsortium(scenario).length === 0) return { ...scenario, seed, name: `consortium seed ${seed}` };
  }
}
