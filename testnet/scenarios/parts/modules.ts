/** What real processes cannot do with declared modules. */

import { obstacleIf, type ScenarioPart } from "./part.ts";

/** The same limit as for the other clients. */
const PER_SECOND_MAX = 500;

export const modulesPart: ScenarioPart = {
  obstacles: ({ modules }) => [
    ...obstacleIf((modules?.perSecond ?? 0) > PER_SECOND_MAX, `modules.perSecond: at most ${PER_SECOND_MAX}`),
    ...obstacleIf(modules?.lacking[0] !== undefined, "modules.lacking: all real validators run the same code"),
  ],
};
