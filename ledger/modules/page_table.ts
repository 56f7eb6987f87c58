/** The table of a database's pages (QL1). Pages are added only at the end and never removed, so a page's slot follows from its number. */

import type { PageTable } from "../../types/modules/database.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import type { EntryStore } from "./entry_store.ts";
import type { Frame } from "./frame.ts";

export function pageTableOf(store: EntryStore, frame: Frame): PageTable {
  const { recordsPerEntry } = store.layout;
  const { words } = store.api.value;

  function addPage(): void {
    frame.spend(recordsPerEntry);
    try {
      store.add(Uint32Array.of(store.count));
    } catch (error) {
      frame.halt(error);
    }
  }

  return {
    get workLeft() {
      return frame.spendable;
    },
    charge: (work) => frame.spend(work),
    requireWritable: () => frame.spendToWrite(0),
    halt: (error) => frame.halt(error),
    readPage(page, target, at) {
      if (page < store.count) store.copyValue(1 + page * recordsPerEntry, target, at);
      else target.fill(0, at, at + words);
    },
    writePage(page, source, at, pagesMax) {
      frame.spendToWrite(1);
      if (page >= store.count && page >= pagesMax) frame.abort(MODULE_CODES.tableFull);
      while (store.count <= page) addPage();
      frame.spend(store.patchValue(1 + page * recordsPerEntry, source, at));
    },
  };
}
