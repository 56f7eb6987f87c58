/** The status that this node reports to peers: its chain head, and how far back it can serve blocks. */

import type { PeerStatus } from "../../types/sync/sync.ts";
import type { Machine } from "../machine/machine.ts";

export function ownStatusOf({ store, replica }: Pick<Machine, "store" | "replica">): PeerStatus {
  const { epoch, view, executedHeight, executedHash } = replica.status;
  return { epoch, view, finalHeight: executedHeight, finalHash: executedHash, oldestHeight: store.oldestHeight };
}
