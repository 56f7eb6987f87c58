/** Version 1 in the simulator, for a scenario that names it. Traffic and model are those of index.ts, which serve both versions. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import { firstVersionWithTokens } from "./tokens.ts";
import { FIRST_VERSION_PARAMETERS } from "./workload.ts";

export const sim: ModuleSim = { parameters: FIRST_VERSION_PARAMETERS, verifyProof: firstVersionWithTokens.verifyProof };
