/** Tracks final blocks from ordering to execution: which transactions are ordered and still encrypted, and how long decryption took. A
 *  block that is decrypted before its certificate arrives counts as taking no time.
 *
 *  Memory is bounded. The oldest waiting block is forgotten first, and its transactions then show as pending until they are executed. */

import type { ExecutedBlock, OrderedBlock } from "../../../engine/replica/interface.ts";
import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import { columnOf } from "../../../types/collections/hash_column.ts";
import type { BlockHash, Height, TransactionHash } from "../../../types/ids.ts";
import { createHistogram, type HistogramSnapshot } from "./histogram.ts";

/** The position of an ordered transaction. */
export interface OrderedLocation {
  readonly height: Height;
  readonly index: number;
}

/** Times on the monotonic clock; undefined if this node did not see the event, or has forgotten it. */
export interface SealedTimes {
  readonly listedMs: number | undefined;
  readonly openedMs: number | undefined;
}

const TIMES_MAX = 4_096;

export interface SealedProgress {
  /** Call when this node sends these transactions to a leader in an inclusion list. */
  noteListed(entries: readonly { readonly id: TransactionHash }[], nowMs: number): void;
  /** Only recent sealed transactions have times. */
  timesOf(hash: TransactionHash, blockHash: BlockHash): SealedTimes;
  noteOrdered(blocks: readonly OrderedBlock[], nowMs: number): void;
  noteOpened(blockHash: BlockHash, nowMs: number): void;
  noteFinal(blocks: readonly ExecutedBlock[]): void;
  /** The position of a transaction whose block is final and not yet executed here. */
  locate(hash: TransactionHash): OrderedLocation | undefined;
  /** The time from finality to decryption, with one sample per sealed transaction. */
  readonly opening: HistogramSnapshot;
}

interface Waiting {
  readonly block: OrderedBlock;
  readonly orderedAtMs: number;
}

export function createSealedProgress(limits: { readonly blocksMax: number }): SealedProgress {
  const waiting = createBoundedMap<BlockHash, Waiting>(limits.blocksMax);
  /** When blocks that are not executed yet were decrypted. Some of them are not final yet either. */
  const openedAt = createBoundedMap<BlockHash, number>(limits.blocksMax);
  const listedAt = createBoundedMap<TransactionHash, number>(TIMES_MAX);
  /** When executed blocks were decrypted. */
  const wasOpenedAt = createBoundedMap<BlockHash, number>(TIMES_MAX);
  const histogram = createHistogram();

  return {
    noteListed(entries, nowMs) {
      for (const { id } of entries) if (!listedAt.has(id)) listedAt.set(id, nowMs);
    },
    timesOf: (hash, blockHash) => ({ listedMs: listedAt.peek(hash), openedMs: wasOpenedAt.peek(blockHash) }),
    noteOrdered(blocks, nowMs) {
      for (const block of blocks) waiting.set(block.blockHash, { block, orderedAtMs: nowMs });
    },
    noteOpened(blockHash, nowMs) {
      openedAt.set(blockHash, nowMs);
    },
    noteFinal(blocks) {
      for (const { blockHash, header } of blocks) {
        const ordered = waiting.get(blockHash);
        const opened = openedAt.get(blockHash);
        waiting.delete(blockHash);
        openedAt.delete(blockHash);
        if (opened !== undefined) wasOpenedAt.set(blockHash, opened);
        // Blocks from catch-up were decrypted by other nodes, at an unknown time.
        if (ordered === undefined || opened === undefined) continue;
        for (let count = 0; count < header.sealedCount; count++) histogram.record(Math.max(0, opened - ordered.orderedAtMs));
      }
    },
    locate(hash) {
      for (const { block } of waiting.values()) {
        const index = columnOf(block.transactionHashes ?? []).indexOf(hash);
        if (index >= 0) return { height: block.height, index };
      }
      return undefined;
    },
    get opening() {
      return histogram.snapshot();
    },
  };
}
