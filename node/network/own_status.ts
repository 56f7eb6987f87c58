/** The status that this node reports to peers: the last block that it can prove final (SP14), and how far back it can serve blocks. */

import type { PeerStatus } from "../../types/sync/sync.ts";
import type { Machine } from "../machine/machine.ts";

export function ownStatusOf({ store, replica }: Pick<Machine, "store" | "replica">): PeerStatus {
  const { epoch, view, provenHeight, provenHash } = replica.status;
  return { epoch, view, finalHeight: provenHeight, finalHash: provenHash, oldestHeight: store.oldestHeight };
}
