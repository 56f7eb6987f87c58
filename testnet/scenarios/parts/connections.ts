/** Routes connections through the relay if the scenario breaks them. */

import type { FaultType } from "../../../chaos/scenario/manifest.ts";
import { CONNECTION_FAULTS } from "../../faults/kinds/connections.ts";
import type { ScenarioPart } from "./part.ts";

const LED: readonly FaultType[] = CONNECTION_FAULTS;

export const connectionsPart: ScenarioPart = {
  obstacles: () => [],
  chaos: ({ faults }) => (faults.some(({ action }) => LED.includes(action.type)) ? { breaksConnections: true } : {}),
};
