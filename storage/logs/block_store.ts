/** Encoded blocks in append-only segments. A safety record never refers to a missing block: large blocks are synced before the journal
 *  frame that references them, and small ones are also included in that frame (V4). A block's location is kept in the journal, and later
 *  in the finality log. */

import { assert } from "../../types/assert.ts";
import { type Block, blockCodec } from "../../types/blocks/block.ts";
import { decodeBlockInPlace, encodeBlockParts } from "../../types/blocks/block_parts.ts";
import { concatBytes, fromHex } from "../../types/bytes.ts";
import { type BoundedCache, createBoundedCache } from "../../types/collections/bounded_map.ts";
import type { BlockHash } from "../../types/ids.ts";
import { corruptError, versionError } from "../errors.ts";
import { ByteReader } from "../files/byte_io.ts";
import type { StoreLimits } from "../limits.ts";
import type { JournaledBlock } from "./journal.ts";
import { PrunableLog } from "./prunable_log.ts";
import { SEGMENT_HEADER_BYTES } from "./segment_header.ts";
import type { FrameLocation, LogPosition, SegmentedLog } from "./segmented_log.ts";

export interface SavedBlocks {
  readonly locations: readonly FrameLocation[];
  /** The encoded blocks for the journal to carry; empty if the blocks were synced. */
  readonly payloads: readonly Uint8Array[];
  readonly isSynced: boolean;
}

export class BlockStore extends PrunableLog {
  readonly #cache: BoundedCache<BlockHash, Block>;
  readonly #journaledBytesMax: number;
  /** This process has written everything from here on. */
  readonly #openedEnd: LogPosition;

  constructor(log: SegmentedLog, limits: StoreLimits) {
    super(log);
    this.#openedEnd = log.end;
    this.#journaledBytesMax = limits.journaledBlockBytesMax;
    this.#cache = createBoundedCache(limits);
  }

  /** Not durable until `sync`. */
  append(blockHash: BlockHash, block: Block): FrameLocation {
    const [location] = this.log.append([[fromHex(blockHash), ...encodeBlockParts(block)]]);
    assert(location !== undefined, "each block has a location");
    return location;
  }

  /** Appends; syncs unless the journal can carry the blocks. */
  save(blocks: readonly { readonly blockHash: BlockHash; readonly block: Block }[]): SavedBlocks {
    if (blocks.length === 0) return { locations: [], payloads: [], isSynced: false };
    const parts = blocks.map(({ blockHash, block }) => [fromHex(blockHash), ...encodeBlockParts(block)]);
    const locations = this.log.append(parts);
    const bytes = parts.flat().reduce((sum, { length }) => sum + length, 0);
    if (bytes <= this.#journaledBytesMax) return { locations, payloads: parts.map(concatBytes), isSynced: false };
    this.log.sync();
    return { locations, payloads: [], isSynced: true };
  }

  /** Restores blocks that the journal carries and a power cut may have lost. Returns the number of bytes by which the log grew. */
  restore(blocks: readonly JournaledBlock[]): number {
    const before = this.log.end;
    // Restores segment by segment: the blocks of one save are all in one segment, even if the first of them filled it.
    for (const [segment, own] of Map.groupBy(blocks, ({ location }) => location.segment)) {
      if (segment > this.log.end.segment) this.log.rotate();
      const places = this.log.append(own.map(({ payload }) => [payload]));
      if (own.some(({ location }, index) => places[index]?.segment !== segment || places[index].offset !== location.offset))
        throw corruptError("The journal carries a block that does not follow the block log.");
    }
    this.log.sync();
    const headers = (this.log.end.segment - before.segment) * SEGMENT_HEADER_BYTES;
    return blocks.reduce((sum, { location }) => sum + location.length, headers);
  }

  /** Throws StoreError "corrupt" if the location does not hold this block. `isForIndex` is as in `Store.blockAt` (I8). */
  read(blockHash: BlockHash, location: FrameLocation, isForIndex = false): Block {
    const cached = this.#cache.get(blockHash);
    if (cached !== undefined) return cached;
    const { segment, length } = this.#openedEnd;
    const isOwn = location.segment > segment || (location.segment === segment && location.offset >= length);
    const payload = isForIndex && isOwn ? this.log.readUnchecked(location) : this.log.read(location);
    const reader = new ByteReader(payload);
    if (reader.hash<BlockHash>() !== blockHash) throw corruptError(`The block store holds another block in the place of ${blockHash}.`);
    const block = decodeBlockInPlace(payload.subarray(32)) ?? decodeOrThrow(blockHash, payload.subarray(32));
    if (!isForIndex) this.#cache.set(blockHash, block, payload.length);
    return block;
  }
}

/** The codec names the reason. */
function decodeOrThrow(blockHash: BlockHash, encoded: Uint8Array): Block {
  const decoded = blockCodec.decode(encoded);
  if (!decoded.ok && decoded.reason === "unknownVersion") throw versionError(`Block ${blockHash}`);
  if (!decoded.ok) throw corruptError(`Block ${blockHash} passes its checksum and cannot be decoded (${decoded.reason}).`);
  return decoded.value;
}
