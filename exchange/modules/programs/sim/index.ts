/** The part of programs in the simulator: callers, a model, invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import { scripts } from "./scripts.ts";
import { createTestOracle } from "./test_oracle.ts";
import { callersOf, hasOwnWorkload, parametersOf, startProgramWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: { deposit: 100n, byteDeposit: 1n, cellDeposit: 7n, isOpen: true, deployers: new Uint8Array(0) },
  parametersOf,
  genesis: (keys) => (hasOwnWorkload(keys) ? { spenders: callersOf(keys) } : undefined),
  startWorkload: (context) => (hasOwnWorkload(context) ? startProgramWorkload(context) : undefined),
  createTestOracle,
  scripts,
};
