/** CL86: decides which packs count. The result depends only on the chain, and not on where a reader began. */

import type { BlockHeader } from "../../types/blocks/block.ts";
import { Height, type TransactionHash } from "../../types/ids.ts";
import { isAlive, PACK_LIFE_MS, type Pack } from "./pack.ts";

/** Call it for every pack from the first block on, in order. */
export type PackCounts = (pack: Pack, place: { readonly hash: TransactionHash; readonly timeMs: number }) => Promise<boolean>;

type ReadHashes = (height: Height) => Promise<{ readonly header: BlockHeader; readonly value: readonly TransactionHash[] }>;

/** `first` is the reader's first block. Blocks before it are read only as far back as a pack could have been ordered. */
export function createPackFilter(first: BlockHeader, readHashes: ReadHashes): PackCounts {
  /** The block time at which each hash was last ordered. The older half is dropped once all of it is a pack's life old. */
  let newer = new Map<TransactionHash, number>();
  let older = new Map<TransactionHash, number>();
  let newerFromMs: number = first.timeMs;
  let oldest = first;

  async function readBackTo(afterMs: number): Promise<void> {
    while (oldest.timeMs > afterMs && oldest.height > 1) {
      const { header, value: hashes } = await readHashes(Height.of(oldest.height - 1));
      for (const hash of hashes) if (!older.has(hash)) older.set(hash, header.timeMs);
      oldest = header;
    }
  }

  return async (pack, { hash, timeMs }) => {
    if (!isAlive(pack, timeMs)) return false;
    if (timeMs - newerFromMs > PACK_LIFE_MS) {
      older = newer;
      newer = new Map();
      newerFromMs = timeMs;
    }
    await readBackTo(pack.afterMs);
    const earlierMs = newer.get(hash) ?? older.get(hash);
    newer.set(hash, timeMs);
    return earlierMs === undefined || !isAlive(pack, earlierMs);
  };
}
