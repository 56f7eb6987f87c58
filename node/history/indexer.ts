/** Indexes the history of accounts behind execution, in steps of a few milliseconds. Blocks that a crash or
 *  an older release left unindexed are read from the store in the same way, oldest first. I7: blocks that are pruned before their turn are
 *  skipped, since no response can show their transactions. */

import { messageOf } from "../../command/failure.ts";
import { HistoryRanges } from "../../storage/indexes/history_ranges.ts";
import type { Store } from "../../storage/interface.ts";
import { HISTORY_LIMITS } from "../../storage/limits.ts";
import { type BlockHash, Height } from "../../types/ids.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { Logger } from "../operator/logger.ts";
import { createBackgroundWork } from "./background.ts";
import { type BlockContents, type ExecutedBlock, type ReadContents, readAccounts } from "./contents.ts";

export interface HistoryIndexer extends Pick<HistoryRanges, "find" | "bytes"> {
  /** The index is complete up to this height. */
  readonly height: Height;
  /** Signals that there are more blocks to index. */
  noteFinal(): void;
  stop(): void;
}

export interface IndexedStore extends Pick<Store, "finalHeight" | "oldestHeight"> {
  finality(height: Height): { readonly blockHash: BlockHash } | undefined;
  operation(height: Height): ExecutedBlock["operation"] | undefined;
  blockAt(height: Height, use: { readonly isForIndex: boolean }): ExecutedBlock["block"] | undefined;
}

/** The base name of its files. */
export const ACCOUNTS_INDEX = "history";

const CHUNK_TRANSACTIONS = 32;

interface Reading {
  readonly height: Height;
  readonly contents: BlockContents;
  readonly count: number;
  next: number;
}

export function startHistory(options: {
  readonly directory: string;
  readonly store: IndexedStore;
  readonly contents: ReadContents;
  /** The declarations that decode long operations, to find the accounts that they name. */
  readonly declarations?: () => readonly ModuleApi[] | undefined;
  readonly log: Pick<Logger, "warn">;
  readonly fail: (error: unknown) => void;
}): HistoryIndexer {
  const { directory, store, log } = options;
  const blockHashAt = (height: Height) => store.finality(height)?.blockHash;
  const history = HistoryRanges.open({
    name: ACCOUNTS_INDEX,
    directory,
    blockHashAt,
    oldestHeight: store.oldestHeight,
    limits: HISTORY_LIMITS,
  });
  let reading: Reading | undefined;

  /** Begins the next block. Returns false if there is none. */
  function beginNext(): boolean {
    const height = Height.of(Math.max(history.height + 1, store.oldestHeight));
    const operation = store.operation(height);
    if (operation === undefined) return false;
    const count = operation.receipts.length + operation.bundleReceipts.length;
    const block = count === 0 ? undefined : store.blockAt(height, { isForIndex: true });
    if (count > 0 && block === undefined) return false;
    reading = { height, contents: block === undefined ? () => undefined : options.contents({ block, operation }), count, next: 0 };
    return true;
  }

  function readSome(current: Reading): void {
    const end = Math.min(current.count, current.next + CHUNK_TRANSACTIONS);
    const apis = options.declarations?.();
    for (; current.next < end; current.next++) {
      const content = current.contents(current.next);
      if (content !== undefined) readAccounts(content, apis, history.begin({ height: current.height, index: current.next }));
    }
    if (end < current.count) return;
    const finality = store.finality(current.height);
    reading = undefined;
    if (finality !== undefined) history.finish(current.height, finality.blockHash);
  }

  /** Does one piece of work, and returns false when nothing is left. A full run is written before more is read. Merges wait until all is
   *  read or runs are crowded, so that a long one does not delay new blocks. */
  function proceed(): boolean {
    history.removeBelow(store.oldestHeight);
    if (!history.isBehind && (reading !== undefined || beginNext())) readSome(reading as Reading);
    else if (history.isWorkDue) history.work();
    else return false;
    return true;
  }

  const work = createBackgroundWork({
    proceed,
    lag: () => store.finalHeight - Math.max(history.height, store.oldestHeight),
    onFailure: (reason) => log.warn({ height: history.height, reason }, "the history of accounts stands still and is tried again"),
    disk: options,
  });
  work.noteMore();
  return {
    get height() {
      work.catchUp();
      return history.height;
    },
    get bytes() {
      return history.bytes;
    },
    find(account, wanted) {
      work.catchUp();
      return history.find(account, wanted).filter(({ height }) => height >= store.oldestHeight);
    },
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
