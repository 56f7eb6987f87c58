/** What real processes cannot do with a bridge. */

import { obstacleIf, type ScenarioPart } from "./part.ts";

/** Each packet is a transaction of the SDK. */
const PER_SECOND_MAX = 200;

export const bridgePart: ScenarioPart = {
  obstacles({ bridge, cluster = 0, modules }) {
    if (bridge === undefined || cluster > 1) return [];
    const isActive = modules?.genesis.some(({ name }) => name === "bridges") === true;
    return [
      ...obstacleIf(cluster === 0 && bridge.perSecond > PER_SECOND_MAX, `bridge.perSecond: at most ${PER_SECOND_MAX}`),
      ...obstacleIf(!isActive, "modules.genesis: on real processes the bridge opens before the clock starts, so it needs bridges there"),
    ];
  },
};
