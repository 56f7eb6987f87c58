/** Records what blocks leave for a module's file, behind execution. Executing a block only queues its rows. They are written by a timer,
 *  before a read, and before a snapshot, so replaying blocks after a crash restores whatever was lost. */

import type { ExecutionResult } from "../../types/application.ts";
import type { Height } from "../../types/ids.ts";
import { messageOf } from "../command/failure.ts";
import type { ModuleService, ServiceContext } from "../modules/service.ts";
import { createBackgroundWork } from "./background.ts";

export interface RowsOfBlock<Row> {
  readonly height: Height;
  readonly timeMs: number;
  readonly entries: readonly Row[];
}

export interface RowFile<Row> {
  readonly bytes: number;
  /** Appends blocks in ascending order, atomically, and skips those that it has. */
  write(blocks: readonly RowsOfBlock<Row>[]): void;
  /** Deletes up to `count` of the oldest rows, if they are below the height. Returns false if it found none. */
  forgetSome(below: Height, count: number): boolean;
  close(): void;
}

export interface BlockRecorder<File> extends ModuleService {
  /** With all executed rows written. Throws if the file cannot be used now. */
  file(): File;
}

interface Recording<Row, File> extends Pick<ServiceContext, "store" | "log"> {
  /** For the log, such as "the entries of namespaces". */
  readonly what: string;
  open(): File;
  rowsOf(result: ExecutionResult): readonly Row[];
}

/** From this size on, execution writes the queue itself. If that fails the queue is dropped, and the file has a gap. */
const QUEUED_BYTES_MAX = 16 * 1024 * 1024;
/** In one write of the timer. A block is never split. */
const WRITTEN_BYTES = 128 * 1024;
/** What a row counts beside its data. */
const ROW_BYTES = 512;
const FORGOTTEN_AT_ONCE = 64;

export function startBlockRecorder<Row extends { readonly data: Uint8Array }, File extends RowFile<Row>>(
  recording: Recording<Row, File>,
): BlockRecorder<File> {
  const { store, log, what } = recording;
  let opened: File | undefined;
  const file = (): File => (opened ??= recording.open());
  const queue: (RowsOfBlock<Row> & { readonly bytes: number })[] = [];
  let [queuedBytes, oldestSeen] = [0, -1];

  /** Returns false if the queue was empty. */
  function write(bytesMax: number): boolean {
    let [count, bytes] = [0, 0];
    for (; count < queue.length && bytes < bytesMax; count++) bytes += queue[count]?.bytes ?? 0;
    if (count === 0) return false;
    file().write(queue.slice(0, count));
    const written = queue.splice(0, count).reduce((sum, { entries }) => sum + entries.length, 0);
    queuedBytes -= bytes;
    // Under steady load the queue is never empty, so each write also deletes, and faster than it adds.
    file().forgetSome(store.oldestHeight, 2 * written);
    return true;
  }

  const complain = (reason: string): void => log.warn({ height: queue[0]?.height, reason }, `${what} cannot be written`);
  const proceed = (): boolean => write(WRITTEN_BYTES) || file().forgetSome(store.oldestHeight, FORGOTTEN_AT_ONCE);
  const work = createBackgroundWork({ proceed, onFailure: complain });

  function flush(): void {
    try {
      write(Number.POSITIVE_INFINITY);
    } catch (error) {
      complain(messageOf(error));
    }
  }

  return {
    file() {
      write(Number.POSITIVE_INFINITY);
      return file();
    },
    onExecuted(block, result) {
      const entries = recording.rowsOf(result);
      if (entries.length === 0) return;
      const bytes = entries.reduce((sum, { data }) => sum + ROW_BYTES + data.length, 0);
      queue.push({ height: block.height, timeMs: block.timeMs, entries, bytes });
      queuedBytes += bytes;
      work.noteMore();
      if (queuedBytes < QUEUED_BYTES_MAX) return;
      flush();
      [queue.length, queuedBytes] = [0, 0];
    },
    onFinal() {
      if (store.oldestHeight !== oldestSeen) work.noteMore();
      oldestSeen = store.oldestHeight;
    },
    beforeSnapshot: flush,
    get bytes() {
      return opened?.bytes ?? 0;
    },
    stop() {
      work.stop();
      flush();
      opened?.close();
    },
  };
}
