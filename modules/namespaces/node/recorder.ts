/** SQ6: records entries behind execution. */

import { type BlockRecorder, startBlockRecorder } from "../../../node/history/block_recorder.ts";
import type { ServiceContext } from "../../../node/modules/service.ts";
import type { ModuleEvent } from "../../../types/modules/event.ts";
import { namespaces } from "../api.ts";
import type { EntriesOfBlock } from "./entry_file.ts";
import { type EntryReads, history } from "./keeper.ts";

export type Recorder = BlockRecorder<EntryReads>;

export const startRecorder = (context: ServiceContext): Recorder =>
  startBlockRecorder(history, context, ({ moduleEvents = [] }) => entriesOf(moduleEvents));

export function entriesOf(events: readonly ModuleEvent[]): EntriesOfBlock["entries"] {
  const { appended } = namespaces.events;
  return events.flatMap(({ module, event, payload, attachment: data }) => {
    if (module !== namespaces.id || event !== appended.number || data === undefined) return [];
    const fields = appended.decode(payload, 0);
    return fields === undefined ? [] : [{ ...fields, data }];
  });
}
