/** SQ6: records entries behind execution. SQ10: it wakes the node's own program, and keeps the newest entries for it. */

import { type BlockRecorder, startBlockRecorder } from "../../../node/history/block_recorder.ts";
import type { ServiceContext } from "../../../node/modules/service.ts";
import { extend } from "../../../node/threads/stubs.ts";
import type { ModuleEvent } from "../../../types/modules/event.ts";
import { namespaces } from "../api.ts";
import type { EntriesOfBlock } from "./entry_file.ts";
import { type EntryReads, history } from "./keeper.ts";

export interface Recorder extends BlockRecorder<EntryReads> {
  /** The last block that had entries. */
  readonly newest: EntriesOfBlock | undefined;
  /** Resolves after the next block is executed, or when the signal aborts or the node stops. */
  nextBlock(signal: AbortSignal): Promise<void>;
  readonly isStopped: boolean;
}

export function startRecorder(context: ServiceContext): Recorder {
  let entries: EntriesOfBlock["entries"] = [];
  let newest: EntriesOfBlock | undefined;
  let isStopped = false;
  const waiters = new Set<() => void>();
  const recorder = startBlockRecorder(history, context, () => entries);
  return extend(recorder, {
    onExecuted(block, result) {
      entries = entriesOf(result.moduleEvents ?? []);
      if (entries.length > 0) newest = { height: block.height, timeMs: block.timeMs, entries };
      recorder.onExecuted?.(block, result);
      for (const wake of waiters) wake();
    },
    get newest() {
      return newest;
    },
    get isStopped() {
      return isStopped;
    },
    nextBlock: (signal) =>
      new Promise((resolve) => {
        function wake(): void {
          waiters.delete(wake);
          signal.removeEventListener("abort", wake);
          resolve();
        }
        waiters.add(wake);
        signal.addEventListener("abort", wake);
      }),
    stop() {
      isStopped = true;
      for (const wake of waiters) wake();
      recorder.stop?.();
    },
  } satisfies Partial<Recorder>);
}

export function entriesOf(events: readonly ModuleEvent[]): EntriesOfBlock["entries"] {
  const { appended } = namespaces.events;
  return events.flatMap(({ module, event, payload, attachment: data }) => {
    if (module !== namespaces.id || event !== appended.number || data === undefined) return [];
    const fields = appended.decode(payload, 0);
    return fields === undefined ? [] : [{ ...fields, data }];
  });
}
