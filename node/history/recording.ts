/** Writes a history that only execution produces: by a timer, before a read, and durably before a snapshot (HK3). It decides what a failed
 *  write means (HK5, HK8), and logs each gap (HK7). The history's keeper owns the queue. */

import type { ChainDatabase, HeightGap } from "../../storage/indexes/chain_database.ts";
import { REPLAY_BLOCKS_MAX } from "../../storage/limits.ts";
import { Height } from "../../types/ids.ts";
import type { HistoryGap } from "../../types/rpc/status.ts";
import { createBackgroundWork } from "./background.ts";
import type { Keeper, KeeperContext } from "./keeper.ts";

/** What the keeper of such a history has besides its reads. */
export interface Recorded extends Keeper {
  /** HK3: writes the queue, and syncs the file. */
  sync(): void;
  readonly gaps: readonly HistoryGap[];
}

export interface Recording extends Omit<Recorded, "bytes"> {
  /** Signals that the store was pruned. */
  noteMore(): void;
  /** Signals that a block was added to the queue. */
  noteQueued(height: Height): void;
  /** HK8: signals that the queue, which began at this height, was dropped. */
  noteDropped(first: Height): void;
  /** HK8: nothing is appended, so that a restart can replay the dropped blocks. */
  readonly isPaused: boolean;
  /** Writes the queue, unless the history is paused. False if that failed. */
  flush(): boolean;
}

export type RecordedFile = Pick<ChainDatabase, "height" | "gaps" | "sync" | "close">;

export interface RecordingOptions extends Pick<KeeperContext, "log" | "fail"> {
  /** For the log and the status. */
  readonly history: string;
  readonly directory: string;
  /** Undefined while it is not open. */
  readonly file: () => RecordedFile | undefined;
  readonly oldestHeight: () => Height;
  /** Writes a part of the queue, and returns false if that is empty afterwards. */
  readonly writeSome: () => boolean;
  readonly writeAll: () => void;
  /** Deletes a few pruned rows, and returns false if none is left. */
  readonly forgetSome: () => boolean;
  readonly lag?: () => number;
}

/** HK7: the height from which a history of these modules has rows. Undefined if there is none. */
export const activeSince = (modules: readonly { readonly fromHeight: number }[]): number | undefined =>
  modules.length === 0 ? undefined : Math.min(...modules.map(({ fromHeight }) => fromHeight));

const PAUSED = "a history has a gap, and is paused; remove the cause and restart the node soon, which fills the gap";

export function startRecording(options: RecordingOptions): Recording {
  const { history, file, log } = options;
  let stored: readonly HeightGap[] = [];
  let gaps: readonly HistoryGap[] = [];
  let queuedHeight = Height.ZERO;
  let dropped: HistoryGap | undefined;
  /** The dropped heights, until the file has passed them and names them itself. */
  const missing = (): HistoryGap | undefined => (dropped && dropped.toHeight > (file()?.height ?? 0) ? dropped : undefined);

  function isPaused(): boolean {
    const from = missing()?.fromHeight;
    return from !== undefined && from >= options.oldestHeight() && queuedHeight < from + REPLAY_BLOCKS_MAX;
  }

  /** A gap below the store's first block is no news: the node has nothing of those heights. */
  function logGaps(): void {
    const now = file()?.gaps ?? stored;
    if (now === stored) return;
    stored = now;
    const lastLogged = gaps.at(-1)?.toHeight ?? 0;
    gaps = now.map((gap) => ({ history, ...gap }));
    for (const gap of gaps)
      if (gap.toHeight > lastLogged && gap.toHeight >= options.oldestHeight())
        log.warn(gap, "a history has a gap, and serves what follows it; ask another node for earlier heights");
  }

  const work = createBackgroundWork({
    proceed() {
      const hasMore = !isPaused() && options.writeSome();
      logGaps();
      return hasMore || options.forgetSome();
    },
    ...(options.lag && { lag: options.lag }),
    onFailure: (reason) => log.warn({ history, height: file()?.height, reason }, "a history cannot be written, and is tried again"),
    disk: options,
  });

  const flush = (): boolean =>
    work.attempt(() => {
      if (!isPaused()) options.writeAll();
      logGaps();
    });

  logGaps();
  return {
    noteMore: work.noteMore,
    noteQueued(height) {
      queuedHeight = height;
      work.noteMore();
    },
    noteDropped(first) {
      const earlier = missing();
      dropped = {
        history,
        fromHeight: earlier?.fromHeight ?? Height.of(Math.max(first, (file()?.height ?? 0) + 1)),
        toHeight: queuedHeight,
      };
      if (earlier === undefined && isPaused()) log.warn(dropped, PAUSED);
    },
    get isPaused() {
      return isPaused();
    },
    flush,
    sync() {
      flush();
      work.attempt(() => file()?.sync());
    },
    get gaps() {
      const pending = missing();
      return pending === undefined ? gaps : [...gaps, pending];
    },
    stop() {
      work.stop();
      flush();
      file()?.close();
    },
  };
}
