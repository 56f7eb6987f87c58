/** Every fuzz target. A codec that is added to `support/wire_types.ts` is among them by itself. */

import { clientTargets } from "./client_targets.ts";
import { moduleTargets } from "./module_targets.ts";
import { stateTargets } from "./state_targets.ts";
import { storeTargets } from "./store_targets.ts";
import type { Target } from "./target.ts";
import { textTargets } from "./text_targets.ts";
import { wireTargets } from "./wire_targets.ts";

export async function loadTargets(): Promise<readonly Target[]> {
  return [...wireTargets(), ...stateTargets(), ...moduleTargets(), ...(await storeTargets()), ...textTargets(), ...clientTargets()];
}
