/** SQ6: records entries behind execution. Executing a block only queues them. They are written by a timer, before a read, and before a
 *  snapshot, so replaying blocks after a crash restores whatever was lost. */

import { join } from "node:path";
import { messageOf } from "../../../node/command/failure.ts";
import { createBackgroundWork } from "../../../node/history/background.ts";
import type { ModuleService, ServiceContext } from "../../../node/modules/service.ts";
import type { ModuleEvent } from "../../../types/modules/event.ts";
import { namespaces } from "../api.ts";
import { ENTRY_FILE, type EntriesOfBlock, EntryFile } from "./entry_file.ts";

export interface Recorder extends ModuleService {
  /** With all executed entries written. Throws if the file cannot be used now. */
  file(): Pick<EntryFile, "read" | "firstFrom">;
}

/** From this size on, execution writes the queue itself. If that fails the queue is dropped, and the file has a gap. */
const QUEUED_BYTES_MAX = 16 * 1024 * 1024;
/** In one write of the timer. A block is never split. */
const WRITTEN_BYTES = 128 * 1024;
/** What an entry counts beside its data. */
const ENTRY_BYTES = 512;
const FORGOTTEN_AT_ONCE = 64;

export function startRecorder(context: Pick<ServiceContext, "chainId" | "dataDirectory" | "store" | "log">): Recorder {
  const { chainId, dataDirectory, store, log } = context;
  let opened: EntryFile | undefined;
  const file = (): EntryFile => (opened ??= EntryFile.open({ file: join(dataDirectory, ENTRY_FILE), chainId }));
  const queue: (EntriesOfBlock & { readonly bytes: number })[] = [];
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

  const complain = (reason: string): void => log.warn({ height: queue[0]?.height, reason }, "the entries of namespaces cannot be written");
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
    onExecuted({ height, timeMs }, { moduleEvents = [] }) {
      const entries = entriesOf(moduleEvents);
      if (entries.length === 0) return;
      const bytes = entries.reduce((sum, { data }) => sum + ENTRY_BYTES + data.length, 0);
      queue.push({ height, timeMs, entries, bytes });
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

export function entriesOf(events: readonly ModuleEvent[]): EntriesOfBlock["entries"] {
  const { appended } = namespaces.events;
  return events.flatMap(({ module, event, payload, attachment: data }) => {
    if (module !== namespaces.id || event !== appended.number || data === undefined) return [];
    const fields = appended.decode(payload, 0);
    return fields === undefined ? [] : [{ ...fields, data }];
  });
}
