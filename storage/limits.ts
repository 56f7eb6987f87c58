/** Sizes that bound the store's files and memory. Tests pass small ones to reach every rotation. */

import { COMMON_HEIGHTS_APART, STATE_SYNC_BLOCKS } from "../types/limits.ts";
import { storedSharesCodec } from "../types/sealing/decryption_message.ts";
import type { HistoryRangesOptions } from "./indexes/history_ranges.ts";

/** The decryption shares of one block in a journal of release 0.6.0 or earlier, in bytes. */
export const BLOCK_SHARES_BYTES_MAX = storedSharesCodec.bytesMax;

/** The other logs are synced after this many frames of a new journal. Until the journal names two ends of a log, opening reads that log's
 *  whole last segment. */
export const FIRST_LAZY_FRAMES = 8;

/** One read of snapshot parts stops after this many bytes, which is 64 pages. */
export const PARTS_READ_BYTES = 4 * 1024 * 1024;

export interface StoreLimits {
  /** A log starts a new segment when the current one has reached this many bytes. */
  readonly blockSegmentBytesMax: number;
  readonly operationSegmentBytesMax: number;
  readonly evidenceSegmentBytesMax: number;
  /** Entries of fixed size per finality segment. */
  readonly finalitySegmentEntries: number;
  /** The journal is rewritten to its live records beyond this many bytes. */
  readonly journalBytesMax: number;
  /** V4: if a save's blocks total at most this size, they are included in its journal frame and need no sync of their own. */
  readonly journaledBlockBytesMax: number;
  /** Logs that can be derived again, and the counter, are synced once per this many journal frames. */
  readonly framesPerLazySync: number;
  /** Decoded blocks and operations kept for reads. */
  readonly cacheEntriesMax: number;
  readonly cacheBytesMax: number;
  /** Index rows waiting to be written; beyond this they are written at once. */
  readonly indexQueueRowsMax: number;
  /** Index rows per transaction, about half a millisecond. */
  readonly indexSliceRows: number;
  readonly indexFlushDelayMs: number;
  /** I1: a run of the transaction index is written at this many transactions or heights, whichever comes first. Until then they are in
   *  memory, and after a crash they are read from the log again. */
  readonly indexRunTransactions: number;
  readonly indexRunHeights: number;
  /** A range of the index ends once it has this many bytes and is a sixteenth of the whole. */
  readonly indexRangeBytes: number;
  /** Open segment files kept for reads, per log. */
  readonly openSegmentsMax: number;
  /** E28: a pack is full at this many bytes. A sync of the journal may have to wait for the sync of a pack. */
  readonly packBytes: number;
  readonly snapshotsKept: number;
  /** E28: the number of snapshots at common heights that are kept for peers. */
  readonly commonSnapshotsKept: number;
  readonly commonHeightsApart: number;
  /** E33: this many blocks up to the oldest snapshot are never pruned, because a node that state-syncs from it needs them. */
  readonly stateSyncBlocks: number;
  /** Pieces of evidence kept against one validator; more are dropped. */
  readonly evidencePerValidatorMax: number;
  /** FF6: no-FC proofs that are kept; a further one displaces the oldest. */
  readonly beatenProofsMax: number;
}

export const STORE_LIMITS: StoreLimits = {
  blockSegmentBytesMax: 64 * 1024 * 1024,
  operationSegmentBytesMax: 32 * 1024 * 1024,
  evidenceSegmentBytesMax: 4 * 1024 * 1024,
  finalitySegmentEntries: 65_536,
  journalBytesMax: 4 * 1024 * 1024,
  journaledBlockBytesMax: 16_384,
  framesPerLazySync: 256,
  cacheEntriesMax: 32,
  // A full block of raw bytes has a little more than 8 MiB.
  cacheBytesMax: 9 * 1024 * 1024,
  indexQueueRowsMax: 131_072,
  indexSliceRows: 256,
  indexFlushDelayMs: 500,
  indexRunTransactions: 16_384,
  indexRunHeights: 1_024,
  indexRangeBytes: 64 * 1024 * 1024,
  openSegmentsMax: 16,
  packBytes: 1024 * 1024,
  snapshotsKept: 2,
  commonSnapshotsKept: 4,
  commonHeightsApart: COMMON_HEIGHTS_APART,
  stateSyncBlocks: STATE_SYNC_BLOCKS,
  evidencePerValidatorMax: 64,
  beatenProofsMax: 1_024,
};

/** HK6: no start replays more. The oldest snapshot that a store keeps is at most so far back. */
export const REPLAY_BLOCKS_MAX = STORE_LIMITS.commonSnapshotsKept * STORE_LIMITS.commonHeightsApart;

/** I4: until a run is complete it is in memory; after a crash it is read from the blocks again. */
export const HISTORY_LIMITS: HistoryRangesOptions["limits"] = { runPositions: 65_536, runHeights: 1_024, rangeBytes: 64 * 1024 * 1024 };
