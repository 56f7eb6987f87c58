/** Sealed transactions. Genesis holds the window of the key generation; the other settings describe simulated nodes. */

import { DEFAULT_SEALING } from "../../../chaos/scenario/defaults.ts";
import { obstacleIf, type ScenarioPart } from "./part.ts";

const OF_NODES = ["fewSealed", "openMs", "listIntervalMs", "poolTransactionsMax"] as const;

export const sealingPart: ScenarioPart = {
  obstacles({ sealing }) {
    const changed = sealing === undefined ? [] : OF_NODES.filter((name) => sealing[name] !== DEFAULT_SEALING[name]);
    return [
      ...obstacleIf(changed.length > 0, `sealing: ${changed.join(", ")}: real nodes have their own; leave that out`),
      ...obstacleIf(sealing?.largeBursts !== undefined, "sealing.largeBursts: only simulated clients send them; leave that out"),
    ];
  },
};
