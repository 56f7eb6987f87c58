/** HK4: the store as the history thread sees it. It keeps what the last reads have brought. */

import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import { type BlockHash, Height } from "../../../types/ids.ts";
import type { IndexedStore } from "../indexer.ts";
import type { Read } from "./reads.ts";
import type { PackedBlock, StoredHeights, StoreReads } from "./store_reads.ts";

export interface RemoteStore extends IndexedStore {
  /** Call it when the store may have other heights. */
  noteChange(): void;
}

const HASHES_MAX = 2_048;

export function createRemoteStore(read: Read<StoreReads>): RemoteStore {
  const hashes = createBoundedMap<Height, BlockHash>(HASHES_MAX);
  let blocks: ReadonlyMap<Height, PackedBlock> = new Map();
  let known: StoredHeights | undefined;
  let isStale = false;

  function readHeights(from: Height): StoredHeights {
    known = read("heights", from);
    isStale = false;
    for (const [height, hash] of known.hashes) hashes.set(height, hash);
    return known;
  }

  const heights = (): StoredHeights =>
    known === undefined || isStale ? readHeights(Height.next(known?.finalHeight ?? Height.ZERO)) : known;

  function packedAt(height: Height): PackedBlock | undefined {
    // A read may bring blocks whose finality is not known here yet. An index could not finish those, and would note them again.
    if (height > heights().finalHeight) return undefined;
    if (!blocks.has(height)) blocks = read("blocks", height);
    return blocks.get(height);
  }

  return {
    noteChange() {
      isStale = true;
    },
    get oldestHeight() {
      return heights().oldestHeight;
    },
    get finalHeight() {
      return heights().finalHeight;
    },
    finality(height) {
      if (height <= heights().finalHeight && !hashes.has(height)) readHeights(height);
      const blockHash = hashes.get(height);
      return blockHash && { blockHash };
    },
    operation: (height) => packedAt(height)?.operation,
    blockAt(height) {
      const block = packedAt(height)?.block;
      if (block === undefined) return undefined;
      let end = 0;
      const transactions = Array.from(block.lengths, (length) => {
        end += length;
        return block.bytes.subarray(end - length, end);
      });
      return { header: block.header, bid: block.bid, transactions };
    },
  };
}
