/** The workload: the simulator's clients, with any mix of transactions. */

import { obstacleIf, type ScenarioPart } from "./part.ts";

/** Each transaction is a separate request, sent and followed by the process that also hosts the testnet. */
const PER_SECOND_MAX = 500;
/** It sends at this rate only until its nonce windows are full. */
const SQUATTER_PER_SECOND_MAX = 1_000;

export const workloadPart: ScenarioPart = {
  obstacles: ({ workload: { perSecond, burst, squatter } }) => [
    ...obstacleIf(
      Math.max(perSecond, burst?.perSecond ?? 0) > PER_SECOND_MAX,
      `workload: at most ${PER_SECOND_MAX} transactions per second`,
    ),
    ...obstacleIf(
      (squatter?.perSecond ?? 0) > SQUATTER_PER_SECOND_MAX,
      `workload.squatter: at most ${SQUATTER_PER_SECOND_MAX} transactions per second`,
    ),
  ],
};
