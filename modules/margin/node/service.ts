/** Records the history of margin accounts behind execution: a block is only queued, and a timer writes it. The queue is written before each
 *  snapshot, so whatever a crash loses is produced again when the blocks after that snapshot are replayed (X233). */

import { join } from "node:path";
import { messageOf } from "../../../node/command/failure.ts";
import { createBackgroundWork } from "../../../node/history/background.ts";
import type { ModuleService, ServiceContext } from "../../../node/modules/service.ts";
import { createBlockNotes, type MarginBlock } from "./block_notes.ts";
import { MARGIN_FILE, MarginHistory } from "./history_store.ts";

export interface MarginNodeService extends ModuleService {
  readonly ledger: ServiceContext["ledger"];
  /** Writes the queue first, as far as it can. */
  read(): MarginHistory;
}

type Context = Pick<ServiceContext, "chainId" | "ledger" | "dataDirectory" | "keepsHistory" | "log"> & {
  readonly store: Pick<ServiceContext["store"], "oldestHeight">;
};

/** Once so many rows are queued, execution writes them itself. If that fails they are dropped, and the history resumes after a gap. */
const QUEUED_MAX = 65_536;
/** Rows in one write of the timer. A block is never split. */
const WRITTEN_AT_ONCE = 256;

/** Undefined if the node keeps no history, or the file cannot be made: a validator works without it. */
export function startMargin(context: Context): MarginNodeService | undefined {
  if (!context.keepsHistory) return undefined;
  try {
    return record(MarginHistory.open({ file: join(context.dataDirectory, MARGIN_FILE), chainId: context.chainId }), context);
  } catch (error) {
    context.log.warn({ reason: messageOf(error) }, "no history of margin accounts is kept: its file cannot be made");
    return undefined;
  }
}

function record(history: MarginHistory, { ledger, store, log }: Context): MarginNodeService {
  const notes = createBlockNotes(ledger);
  const queue: MarginBlock[] = [];
  let queued = 0;

  /** Returns false if the queue is empty afterwards. */
  function write(rowsMax: number): boolean {
    let blocks = 0;
    let rows = 0;
    for (; blocks < queue.length && rows < rowsMax; blocks++) rows += rowsOf(queue[blocks] as MarginBlock);
    if (blocks === 0) return false;
    history.write(queue.slice(0, blocks));
    queue.splice(0, blocks);
    queued -= rows;
    // Under steady load the queue is never empty, so each write also deletes, and faster than it adds.
    history.forgetSome(store.oldestHeight, 2 * blocks);
    return queue.length > 0;
  }

  const complain = (reason: string): void =>
    log.warn({ height: history.height, reason }, "the history of margin accounts cannot be written");
  const work = createBackgroundWork({
    proceed: () => write(WRITTEN_AT_ONCE) || history.forgetSome(store.oldestHeight),
    lag: () => queue.length,
    onFailure: complain,
  });

  function flush(): void {
    try {
      write(Number.POSITIVE_INFINITY);
    } catch (error) {
      complain(messageOf(error));
    }
  }

  return {
    ledger,
    // Blocks that are replayed at a start may be in the file already.
    beforeBlock: (height) => (height > history.height ? notes.begin(height) : undefined),
    onExecuted(block, result) {
      const noted = block.height > history.height ? notes.end(block, result) : undefined;
      if (noted === undefined) return;
      queue.push(noted);
      queued += rowsOf(noted);
      work.noteMore();
      if (queued < QUEUED_MAX) return;
      flush();
      if (queue.length > 0) notes.forget();
      queue.length = 0;
      queued = 0;
    },
    beforeSnapshot: flush,
    read() {
      flush();
      return history;
    },
    get bytes() {
      return history.bytes;
    },
    stop() {
      work.stop();
      flush();
      history.close();
    },
  };
}

/** The markets' events count by the KiB, because the queue holds them in memory. */
const rowsOf = ({ bookings, samples, triggerEvents, marketEvents }: MarginBlock): number =>
  1 + bookings.length + samples.length + triggerEvents.length + ((marketEvents?.length ?? 0) >> 10);
