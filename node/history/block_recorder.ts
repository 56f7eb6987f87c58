/** Records what blocks leave for a module's file, behind execution. Executing a block only queues its rows. They are written by a timer,
 *  before a read, and durably before a snapshot, so replaying blocks after a crash restores whatever was lost. */

import type { AppendedBlock } from "../../storage/indexes/chain_database.ts";
import type { ExecutionResult } from "../../types/application.ts";
import type { ChainId, Height } from "../../types/ids.ts";
import type { ModuleService, ServiceContext } from "../modules/service.ts";
import { type KeeperContext, type KeeperKind, openKeeper } from "./keeper.ts";
import { activeSince, type Recorded, type RecordedFile, startRecording } from "./recording.ts";

export interface RowsOfBlock<Row> extends AppendedBlock {
  readonly timeMs: number;
  readonly entries: readonly Row[];
}

export interface RowFile<Row> extends RecordedFile {
  readonly bytes: number;
  /** Appends blocks in ascending order, atomically, and skips those that it has. */
  write(blocks: readonly RowsOfBlock<Row>[]): void;
  /** Deletes up to `count` of the oldest rows, if they are below the height. Returns false if it found none. */
  forgetSome(below: Height, count: number): boolean;
}

export interface BlockRecorder<Reads> extends ModuleService {
  /** Its reads see all executed rows, and throw if the file cannot be used now. */
  file(): Reads;
}

interface RowKeeper<Row> extends Recorded {
  note(block: RowsOfBlock<Row> & { readonly bytes: number }): void;
  noteFinal(): void;
}

export type RowKeeperKind<Row, Reads> = KeeperKind<ChainId, RowKeeper<Row> & Reads>;

interface RowOptions<File, Reads> extends Pick<KeeperContext, "store" | "log" | "fail"> {
  /** For the log and the status. */
  readonly history: string;
  readonly directory: string;
  open(): File;
  /** `file` writes the queue first. */
  readsOf(file: () => File): Reads;
}

/** From this size on, the queue is written at once. If that fails the queue is dropped (HK8). */
const QUEUED_BYTES_MAX = 16 * 1024 * 1024;
/** In one write of the timer. A block is never split. */
const WRITTEN_BYTES = 128 * 1024;
/** What a block counts, and a row beside its data. */
const ROW_BYTES = 512;
const FORGOTTEN_AT_ONCE = 64;

/** The kind has the name of its module. */
export function startBlockRecorder<Row extends { readonly data: Uint8Array }, Reads>(
  kind: RowKeeperKind<Row, Reads>,
  context: ServiceContext,
  rowsOf: (result: ExecutionResult) => readonly Row[],
): BlockRecorder<Reads> {
  const kept = openKeeper<ChainId, RowKeeper<Row>, KeeperContext>(kind, context.chainId, context);
  return {
    file: () => kept.call as Reads,
    onExecuted({ height, timeMs }, result) {
      const entries = rowsOf(result);
      const bytes = entries.reduce((sum, { data }) => sum + ROW_BYTES + data.length, ROW_BYTES);
      const since = activeSince(context.ledger.modules.active.filter(({ api }) => api.name === kind.name));
      // HK7: blocks without rows are noted too, or they could not be told from a gap.
      kept.tell(bytes).note({ height, since, timeMs, entries, bytes });
    },
    onFinal: () => kept.tell(0).noteFinal(),
    beforeSnapshot: () => kept.call.sync(),
    get gaps() {
      return kept.gaps;
    },
    get bytes() {
      return kept.bytes;
    },
    stop: () => kept.call.stop(),
  };
}

export function keepRows<Row, File extends RowFile<Row>, Reads>(options: RowOptions<File, Reads>): RowKeeper<Row> & Reads {
  const { store } = options;
  let opened: File | undefined;
  const file = (): File => (opened ??= options.open());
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

  const recording = startRecording({
    ...options,
    file: () => opened,
    oldestHeight: () => store.oldestHeight,
    writeSome: () => write(WRITTEN_BYTES),
    writeAll: () => write(Number.POSITIVE_INFINITY),
    forgetSome: () => file().forgetSome(store.oldestHeight, FORGOTTEN_AT_ONCE),
  });
  const { flush, sync, stop } = recording;

  return {
    ...options.readsOf(() => {
      if (!flush()) throw new Error(`the history of ${options.history} cannot be written; the log says why`);
      return file();
    }),
    note(block) {
      queue.push(block);
      queuedBytes += block.bytes;
      recording.noteQueued(block.height);
      if (queuedBytes < QUEUED_BYTES_MAX) return;
      flush();
      if (queue[0] !== undefined) recording.noteDropped(queue[0].height);
      [queue.length, queuedBytes] = [0, 0];
    },
    noteFinal() {
      if (store.oldestHeight !== oldestSeen) recording.noteMore();
      oldestSeen = store.oldestHeight;
    },
    sync,
    stop,
    get bytes() {
      return opened?.bytes ?? 0;
    },
    get gaps() {
      return recording.gaps;
    },
  };
}
