/** The status that this node reports to peers: the last block that it can prove final (SP14), and how far back it can serve blocks. */

import { genesisBlockHash } from "../../crypto/hashes.ts";
import type { PeerStatus } from "../../types/sync/sync.ts";
import type { Machine } from "../machine/machine.ts";

export function ownStatusOf({ identity, store, replica }: Pick<Machine, "identity" | "store" | "replica">): PeerStatus {
  const { epoch, view, provenHeight, provenHash } = replica.status;
  const { finalHeight, oldestHeight } = store;
  if (provenHeight <= finalHeight) return { epoch, view, finalHeight: provenHeight, finalHash: provenHash, oldestHeight };
  // EL6: the later blocks wait for their write.
  const finalHash = store.finality(finalHeight)?.blockHash ?? genesisBlockHash(identity.chainId);
  return { epoch, view, finalHeight, finalHash, oldestHeight };
}
