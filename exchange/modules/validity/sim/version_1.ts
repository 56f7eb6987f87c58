/** Version 1 in the simulator, for scenarios that name it. The workload is that of index.ts. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import { choicesOf } from "../../../../chaos/modules/declared.ts";
import { validity } from "../api.ts";
import { createTestOracle } from "./test_oracle.ts";
import { verifyToken } from "./tokens.ts";
import { PARAMETERS } from "./workload.ts";

export const sim: ModuleSim = {
  parameters: PARAMETERS,
  verifyProof: verifyToken,
  createTestOracle(context) {
    // One test oracle has the models of both versions.
    const hasLater = choicesOf(context.scenario.modules).some(({ name, version }) => name === validity.name && version !== 1);
    return hasLater ? undefined : createTestOracle(context);
  },
};
