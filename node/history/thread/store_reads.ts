/** HK4: what the store's thread reads for the history thread. Each read takes several heights, and ends after a few milliseconds. */

import type { Store } from "../../../storage/interface.ts";
import { concatBytes } from "../../../types/bytes.ts";
import { type BlockHash, Height } from "../../../types/ids.ts";
import type { KeyId } from "../../../types/sealing/sealing.ts";
import type { ExecutedBlock } from "../contents.ts";

export interface StoredHeights extends Pick<Store, "oldestHeight" | "finalHeight"> {
  readonly hashes: ReadonlyMap<Height, BlockHash>;
}

export interface PackedBlock extends Pick<ExecutedBlock, "operation"> {
  /** Undefined if it has no transactions. They lie in one buffer, since copying each to another thread would cost more than indexing it. */
  readonly block:
    | (Omit<ExecutedBlock["block"], "transactions"> & { readonly bytes: Uint8Array; readonly lengths: Uint32Array })
    | undefined;
}

/** Both lists begin at `from`, and are empty if the store lacks that height. */
export interface StoreReads {
  heights(from: Height): StoredHeights;
  blocks(from: Height): ReadonlyMap<Height, PackedBlock>;
  sealingKey(keyId: KeyId): Uint8Array | undefined;
}

const HEIGHTS_MAX = 256;
/** A busy store answers about once for each block, so a read of a single height would never catch up. */
const HEIGHTS_MIN = 4;
const READ_MS = 4;

export function createStoreReads(
  store: Pick<Store, "oldestHeight" | "finalHeight" | "finality" | "operation" | "blockAt">,
  sealingKey: StoreReads["sealingKey"],
): StoreReads {
  function pack(height: Height): PackedBlock | undefined {
    const stored = store.operation(height);
    if (stored === undefined) return undefined;
    const { receipts, bundleReceipts, openings } = stored;
    const operation = { receipts: { length: receipts.length }, bundleReceipts, openings };
    if (receipts.length + bundleReceipts.length === 0) return { operation, block: undefined };
    const block = store.blockAt(height, { isForIndex: true });
    if (block === undefined) return undefined;
    const { header, bid, transactions } = block;
    return {
      operation,
      block: { header, bid, bytes: concatBytes(transactions), lengths: new Uint32Array(transactions.map(({ length }) => length)) },
    };
  }

  return {
    heights: (from) => ({
      oldestHeight: store.oldestHeight,
      finalHeight: store.finalHeight,
      hashes: readFrom(from, (height) => store.finality(height)?.blockHash),
    }),
    blocks: (from) => readFrom(from, pack),
    sealingKey,
  };
}

function readFrom<Value>(from: Height, read: (height: Height) => Value | undefined): ReadonlyMap<Height, Value> {
  const values = new Map<Height, Value>();
  const endMs = performance.now() + READ_MS;
  try {
    for (let height = from, value = read(from); value !== undefined; value = read(height)) {
      values.set(height, value);
      if (values.size === HEIGHTS_MAX || (values.size >= HEIGHTS_MIN && performance.now() > endMs)) break;
      height = Height.next(height);
    }
  } catch (error) {
    // The heights below a damaged one are still indexed, and the next read reports it.
    if (values.size === 0) throw error;
  }
  return values;
}
