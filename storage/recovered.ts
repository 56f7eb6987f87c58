/** Builds the recovered state of an opened store, in the order that the replica needs. */

import type { ReplicaSnapshot } from "../engine/replica/interface.ts";
import type { BlockHash, Height } from "../types/ids.ts";
import type { Recovered } from "./interface.ts";
import type { StoreParts } from "./recovery.ts";

export function recoveredFrom(
  { journal, blocks, repairs }: StoreParts,
  loaded: { readonly snapshot: ReplicaSnapshot | undefined; readonly repairs: readonly string[] },
): Recovered {
  const { live } = journal;
  const pending = [...live.pending.values()].sort(inOrderOfHeight);
  return {
    records: live.records,
    finalHead: live.finalHead?.entry,
    pendingBlocks: pending.map(({ blockHash, location }) => ({ blockHash, block: blocks.read(blockHash, location) })),
    snapshot: loaded.snapshot,
    stop: live.stop,
    repairs: [...repairs, ...loaded.repairs],
  };
}

interface OfBlock {
  readonly height: Height;
  readonly blockHash: BlockHash;
}

const inOrderOfHeight = (left: OfBlock, right: OfBlock): number =>
  left.height - right.height || (left.blockHash < right.blockHash ? -1 : 1);
