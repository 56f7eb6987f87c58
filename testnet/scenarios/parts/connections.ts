/** Routes connections through the relay if the scenario breaks them. */

import { isConnectionFault } from "../../../chaos/faults/traits.ts";
import type { ScenarioPart } from "./part.ts";

export const connectionsPart: ScenarioPart = {
  obstacles: () => [],
  chaos: ({ faults }) => (faults.some(({ action }) => isConnectionFault(action)) ? { breaksConnections: true } : {}),
};
