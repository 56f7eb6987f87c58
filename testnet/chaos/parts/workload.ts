/** The workload: the simulator's clients, with any mix of transactions. */

import { obstacleIf, type ScenarioPart } from "./part.ts";

/** Each transaction is a separate request, sent and followed by the process that also hosts the testnet. */
const PER_SECOND_MAX = 500;

export const workloadPart: ScenarioPart = {
  obstacles: ({ workload: { perSecond, burst } }) =>
    obstacleIf(Math.max(perSecond, burst?.perSecond ?? 0) > PER_SECOND_MAX, `workload: at most ${PER_SECOND_MAX} transactions per second`),
};
