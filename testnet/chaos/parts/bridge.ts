/** What real processes cannot do with a bridge. */

import { obstacleIf, type ScenarioPart } from "./part.ts";

export const bridgePart: ScenarioPart = {
  obstacles: ({ bridge, cluster }) => obstacleIf(bridge !== undefined && cluster === undefined, "bridge: exists only in the simulator"),
};
