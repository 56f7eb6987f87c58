/** How much history the nodes of a scenario with `protocol.prunes` keep. A run is too short for the 1,088 blocks of E33. */

import { SCHEDULE_WINDOW_BLOCKS } from "../../consensus/leader_schedule.ts";
import type { Protocol } from "./manifest.ts";

/** The blocks to keep up to the oldest snapshot, or undefined for all. Without sealing, the leader schedule looks back furthest. */
export const blocksKeptOf = ({ prunes }: Pick<Protocol, "prunes">): number | undefined =>
  prunes === true ? SCHEDULE_WINDOW_BLOCKS : undefined;
