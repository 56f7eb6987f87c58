/** Decides when a node that has peers to dial reports that it is connected with none. */

import type { NetworkLimits } from "../limits.ts";

/** Call the result on every tick. It returns true when the report is due. */
export function createIsolationWatch(limits: Pick<NetworkLimits, "noPeersMs" | "noPeersRepeatMs">) {
  let dueMs: number | undefined;
  return ({ isIsolated, nowMs }: { readonly isIsolated: boolean; readonly nowMs: number }): boolean => {
    dueMs = isIsolated ? (dueMs ?? nowMs + limits.noPeersMs) : undefined;
    if (dueMs === undefined || nowMs < dueMs) return false;
    dueMs = nowMs + limits.noPeersRepeatMs;
    return true;
  };
}
