/** CN2: what a closed node says when it has lost all its own nodes. It still votes, so no other check notices. */

import type { ClosedStatus } from "../../../p2p/interface.ts";

/** Undefined if one of them is connected, or the node lists none. */
export function whyNoOwnNodes(closed: ClosedStatus | undefined): string | undefined {
  const { ownNodes = [] } = closed ?? {};
  if (ownNodes.length === 0 || ownNodes.some(({ isConnected }) => isConnected)) return undefined;
  const reasons = ownNodes.map(({ address, reason = "dialing" }) => `${address}: ${reason}`).join("; ");
  return `This node is closed and reaches none of its own nodes (${reasons}). Their clients get no blocks from it, and send it no transactions. Start them, or correct "closed.ownNodes" in its configuration.`;
}
