/** Indexes the history of accounts behind execution, in steps of a few milliseconds with long rests between them. Blocks that a crash or
 *  an older release left unindexed are read from the store in the same way, oldest first. */

import { HistoryRanges } from "../../storage/indexes/history_ranges.ts";
import type { Store } from "../../storage/interface.ts";
import { HISTORY_LIMITS } from "../../storage/limits.ts";
import { Height } from "../../types/ids.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { messageOf } from "../command/failure.ts";
import type { Logger } from "../operator/logger.ts";
import { createBackgroundWork } from "./background.ts";
import { accountsOf, type BlockContents, type ReadContents } from "./contents.ts";

export interface HistoryIndexer extends Pick<HistoryRanges, "find" | "bytes"> {
  /** The index is complete up to this height. */
  readonly height: Height;
  /** Signals that there are more blocks to index. */
  noteFinal(): void;
  stop(): void;
}

const PIECE_TRANSACTIONS = 32;

interface Reading {
  readonly height: Height;
  readonly contents: BlockContents;
  readonly count: number;
  next: number;
}

export function startHistory(options: {
  readonly directory: string;
  readonly store: Pick<Store, "finality" | "blockAt" | "operation" | "oldestHeight">;
  readonly contents: ReadContents;
  /** The declarations that decode long operations, to find the accounts that they name. */
  readonly declarations?: () => readonly ModuleApi[] | undefined;
  readonly log: Pick<Logger, "warn">;
}): HistoryIndexer {
  const { directory, store, log } = options;
  const blockHashAt = (height: Height) => store.finality(height)?.blockHash;
  const history = HistoryRanges.open({ name: "history", directory, blockHashAt, oldestHeight: store.oldestHeight, limits: HISTORY_LIMITS });
  let reading: Reading | undefined;
  let isWriting = false;

  /** Begins the next block. Returns false if there is none. */
  function beginNext(): boolean {
    const height = Height.of(Math.max(history.height + 1, store.oldestHeight));
    const operation = store.operation(height);
    const block = operation && store.blockAt(height);
    if (operation === undefined || block === undefined) return false;
    const count = block.transactions.length + operation.bundleReceipts.length;
    reading = { height, contents: options.contents({ block, operation }), count, next: 0 };
    return true;
  }

  function readSome(current: Reading): void {
    const end = Math.min(current.count, current.next + PIECE_TRANSACTIONS);
    const apis = options.declarations?.();
    for (; current.next < end; current.next++) {
      const content = current.contents(current.next);
      if (content !== undefined) history.note({ height: current.height, index: current.next }, accountsOf(content, apis));
    }
    if (end < current.count) return;
    const finality = store.finality(current.height);
    if (finality !== undefined) history.finish(current.height, finality.blockHash);
    reading = undefined;
  }

  /** Does one piece of work, and returns false when nothing is left. A full run is written before more is read. Merging alternates with
   *  reading, so that a long merge does not delay new blocks. */
  function proceed(): boolean {
    history.removeBelow(store.oldestHeight);
    isWriting = history.isBehind || (history.isWorkDue && !isWriting);
    if (isWriting) history.work();
    else if (reading !== undefined || beginNext()) readSome(reading as Reading);
    else return history.isWorkDue;
    return true;
  }

  const work = createBackgroundWork({
    proceed,
    onFailure: (reason) => log.warn({ height: history.height, reason }, "the history of accounts stands still and is tried again"),
  });
  work.noteMore();
  return {
    get height() {
      return history.height;
    },
    get bytes() {
      return history.bytes;
    },
    find: (account, wanted) => history.find(account, wanted),
    noteFinal: work.noteMore,
    stop() {
      work.stop();
      try {
        history.close();
      } catch (error) {
        log.warn({ reason: messageOf(error) }, "the end of the history of accounts was not written; the next start reads it again");
      }
    },
  };
}
