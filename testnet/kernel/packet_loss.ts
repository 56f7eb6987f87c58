/** KN4: which faults between validators the kernel makes. Keep this file light: every validator of a testnet loads it. */

import type { FaultAction } from "../../chaos/scenario/manifest.ts";

/** The kernel sees encrypted packets, so it cannot pick kinds of messages. Delays would need netem, which many kernels lack. */
export function isPacketLoss(action: FaultAction): boolean {
  if (action.type !== "link") return action.type === "partition" || action.type === "cut";
  const { kinds, loss, duplicate, reorder, extraDelayMs } = action;
  return kinds.length === 0 && loss > 0 && duplicate + reorder + extraDelayMs[1] === 0;
}
