/** Decides when a node that has peers to dial reports that it is connected with none. */

import type { NetworkLimits } from "../limits.ts";

interface Tick {
  readonly isIsolated: boolean;
  readonly nowMs: number;
  readonly limits: Pick<NetworkLimits, "noPeersMs" | "noPeersRepeatMs">;
}

/** Call the result on every tick. It returns true when the report is due. */
export function createIsolationWatch(): (tick: Tick) => boolean {
  let dueMs: number | undefined;
  return ({ isIsolated, nowMs, limits }) => {
    dueMs = isIsolated ? (dueMs ?? nowMs + limits.noPeersMs) : undefined;
    if (dueMs === undefined || nowMs < dueMs) return false;
    dueMs = nowMs + limits.noPeersRepeatMs;
    return true;
  };
}
