/** The indexer's loop. It executes one batch while the database writes the one before, and holds no more than those two. */

import { setImmediate as nextTurn } from "node:timers/promises";
import type { Rpc } from "../../../client/rpc.ts";
import { pause } from "../../../command/pause.ts";
import type { ApplicationChain } from "../../../node/machine/application.ts";
import { Batch } from "./database/batch.ts";
import { type Database, Unavailable } from "./database/database.ts";
import { migrate, readProgress } from "./database/schema.ts";
import { readSnapshot } from "./database/snapshots.ts";
import { openReplay, type Replay } from "./replay.ts";
import { Recorder } from "./rows/recorder.ts";
import { fetchBlocks, POLL_MS } from "./source.ts";

export interface Patience {
  readonly signal: AbortSignal;
  /** Gets the reason of each wait. Without it, a node or a database that is unavailable ends the run. */
  readonly onWait?: ((reason: string) => void) | undefined;
}

export interface FollowOptions extends Patience {
  readonly rpc: Rpc;
  readonly chain: ApplicationChain;
  readonly database: Database;
  /** Without it, only the signal ends the run. */
  readonly untilHeight?: number | undefined;
  /** Gets the cursor at the start, and after each commit. */
  readonly onProgress?: (cursor: { readonly height: number; readonly time: string | null }) => void;
  readonly limits?: typeof LIMITS;
}

/** A restart executes the blocks since the snapshot again. Every node keeps three times as many heights (IX3). */
const LIMITS = { batchRows: 20_000, snapshotHeights: 4_096, snapshotRows: 2_000_000 };
/** While it catches up, it commits full batches, or after so many heights. At the head of the chain it commits after each poll. */
const BATCH_HEIGHTS = 256;
const HEAD_AGE_MS = 1_000;
const RETRY_MS = 1_000;

/** Returns at `untilHeight`. Throws the signal's reason when it aborts. */
export async function follow(options: FollowOptions): Promise<void> {
  const { rpc, chain, database, signal, onProgress, untilHeight = Number.POSITIVE_INFINITY, limits = LIMITS } = options;
  const { replay, cursor } = await patiently(options, async () => {
    await migrate(database, chain.chainId);
    const read = async () => ({ cursor: await readProgress(database), snapshot: await readSnapshot(database) });
    const stored = await database.transaction("read", read);
    return { replay: await openReplay(chain, stored.snapshot), cursor: stored.cursor };
  });
  const { ledger } = replay;
  let saved = { height: ledger.height, rowsSince: 0 };
  onProgress?.(cursor);
  await replayTo(replay, cursor.height, options);
  let batch = new Batch(cursor.height);
  const recorder = new Recorder(ledger, cursor.height < 0 ? batch : new Batch(-1));
  let writing: Promise<void> = Promise.resolve();
  let writtenHeight = cursor.height;

  async function commit(): Promise<void> {
    await writing;
    const full = batch;
    if (full.height === full.afterHeight) return;
    batch = new Batch(full.height);
    saved.rowsSince += full.rowCount;
    if (ledger.height - saved.height >= limits.snapshotHeights || saved.rowsSince >= limits.snapshotRows) {
      full.snapshot = replay.snapshot();
      saved = { height: ledger.height, rowsSince: 0 };
    }
    writing = patiently(options, () => full.commit(database)).then(() => {
      writtenHeight = full.height;
      onProgress?.(full);
    });
    // Its failure is thrown where it is awaited.
    writing.catch(() => undefined);
  }

  try {
    while (ledger.height < untilHeight) {
      const askedMs = performance.now();
      const blocks = await patiently(options, () => fetchBlocks(rpc, ledger.height + 1, signal));
      for (const block of blocks.slice(0, untilHeight - ledger.height)) {
        recorder.record(await replay.execute(block), batch);
        // While the database still writes, a larger batch is cheaper than waiting.
        const rowsMax = (writtenHeight === batch.afterHeight ? 1 : 2) * limits.batchRows;
        await (batch.rowCount >= rowsMax ? commit() : nextTurn());
      }
      const isAtHead = blocks.length === 0 || Math.abs(Date.now() - ledger.query("timeMs")) < HEAD_AGE_MS;
      if (isAtHead || batch.height - batch.afterHeight >= BATCH_HEIGHTS) await commit();
      if (isAtHead) await pause(askedMs + POLL_MS - performance.now(), signal);
    }
    await commit();
  } finally {
    await writing;
  }
}

/** Executes blocks whose rows the index has already. */
export async function replayTo(replay: Replay, height: number, options: Patience & { readonly rpc: Rpc }): Promise<void> {
  const { ledger } = replay;
  while (ledger.height < height) {
    await patiently(options, async () => {
      const blocks = await fetchBlocks(options.rpc, ledger.height + 1, options.signal);
      if (blocks.length === 0) throw new Unavailable(`the node is behind the index, which is at height ${height}`);
      for (const block of blocks.slice(0, height - ledger.height)) await replay.execute(block);
    });
  }
}

/** Repeats `work` while the node or the database is unavailable. */
export async function patiently<Result>({ signal, onWait }: Patience, work: () => Promise<Result>): Promise<Result> {
  for (;;) {
    signal.throwIfAborted();
    try {
      return await work();
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof Unavailable) || onWait === undefined) throw error;
      onWait(error.message);
    }
    await pause(RETRY_MS, signal);
  }
}
