/** Writes a history that only execution produces: by a timer, before a read, and durably before a snapshot (HK3). It decides what a failed
 *  write means (HK5), and logs each gap (HK7). The history's keeper owns the queue. */

import type { ChainDatabase, HeightGap } from "../../storage/indexes/chain_database.ts";
import type { Height } from "../../types/ids.ts";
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
  /** Signals that the queue has grown, or that the store was pruned. */
  noteMore(): void;
  /** Writes the queue. False if that failed. */
  flush(): boolean;
}

export type RecordedFile = Pick<ChainDatabase, "height" | "gaps" | "sync" | "close">;

export interface RecordingOptions extends Pick<KeeperContext, "log" | "fail"> {
  /** For the log and the status. */
  readonly history: string;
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

export function startRecording(options: RecordingOptions): Recording {
  const { history, file, log, fail } = options;
  let stored: readonly HeightGap[] = [];
  let gaps: readonly HistoryGap[] = [];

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
      const hasMore = options.writeSome();
      logGaps();
      return hasMore || options.forgetSome();
    },
    ...(options.lag && { lag: options.lag }),
    onFailure: (reason) => log.warn({ history, height: file()?.height, reason }, "a history cannot be written, and is tried again"),
    onFullDisk: fail,
  });

  const flush = (): boolean =>
    work.attempt(() => {
      options.writeAll();
      logGaps();
    });

  logGaps();
  return {
    noteMore: work.noteMore,
    flush,
    sync() {
      flush();
      work.attempt(() => file()?.sync());
    },
    get gaps() {
      return gaps;
    },
    stop() {
      work.stop();
      flush();
      file()?.close();
    },
  };
}
