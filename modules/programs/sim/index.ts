/** The part of programs in the simulator: callers, a model, invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../simulator/module_sim.ts";
import { createFollower } from "./follower.ts";
import { scripts } from "./scripts.ts";
import { callersOf, hasOwnTraffic, parametersOf, startProgramTraffic } from "./traffic.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: { deposit: 100n, byteDeposit: 1n, cellDeposit: 7n, isOpen: true, deployers: new Uint8Array(0) },
  parametersOf,
  genesis: (keys) => (hasOwnTraffic(keys) ? { spenders: callersOf(keys) } : undefined),
  startTraffic: (context) => (hasOwnTraffic(context) ? startProgramTraffic(context) : undefined),
  createFollower,
  scripts,
};
