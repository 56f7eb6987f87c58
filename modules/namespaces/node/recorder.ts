/** SQ6: records entries behind execution. */

import { join } from "node:path";
import { type BlockRecorder, startBlockRecorder } from "../../../node/history/block_recorder.ts";
import type { ServiceContext } from "../../../node/modules/service.ts";
import type { ModuleEvent } from "../../../types/modules/event.ts";
import { namespaces } from "../api.ts";
import { ENTRY_FILE, type EntriesOfBlock, EntryFile } from "./entry_file.ts";

export type Recorder = BlockRecorder<Pick<EntryFile, "read" | "firstFrom">>;

export function startRecorder(context: Pick<ServiceContext, "chainId" | "dataDirectory" | "store" | "log">): Recorder {
  const { chainId, dataDirectory, store, log } = context;
  return startBlockRecorder({
    store,
    log,
    what: "the entries of namespaces",
    open: () => EntryFile.open({ file: join(dataDirectory, ENTRY_FILE), chainId }),
    rowsOf: ({ moduleEvents = [] }) => entriesOf(moduleEvents),
  });
}

export function entriesOf(events: readonly ModuleEvent[]): EntriesOfBlock["entries"] {
  const { appended } = namespaces.events;
  return events.flatMap(({ module, event, payload, attachment: data }) => {
    if (module !== namespaces.id || event !== appended.number || data === undefined) return [];
    const fields = appended.decode(payload, 0);
    return fields === undefined ? [] : [{ ...fields, data }];
  });
}
