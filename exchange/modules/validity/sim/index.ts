/** The part of validity in the simulator: owners and a cheating operator, tokens in place of proofs, a model, and planted bugs.
 *  Those that leak a secret are found by the test of observers (ZK27). */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { peopleOf } from "../../venue/sim/index.ts";
import { validity } from "../api.ts";
import { createAndRetire } from "./scripts.ts";
import { createTestOracle } from "./test_oracle.ts";
import { verifyToken } from "./tokens.ts";
import { actorsOf, PARAMETERS, PrivateWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  verifyProof: verifyToken,
  genesis: (keys) =>
    namesModule(keys.scenario, validity.name) ? { spenders: actorsOf(keys), feePayers: peopleOf(keys).slice(0, 2) } : undefined,
  startWorkload(context) {
    if (context.nodes !== undefined && namesModule(context.scenario, validity.name)) new PrivateWorkload(context).start();
    return undefined;
  },
  createTestOracle,
  scripts: (context) => [createAndRetire(context)],
};
