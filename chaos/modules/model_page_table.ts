/** The table of a database's pages in the kernel's model (QL1, QL6, QL8). */

import type { PageTable } from "../../types/modules/database.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import type { ModelCalls } from "./model_calls.ts";
import type { Entry, ModelTable } from "./model_table.ts";

/** The key and two more words come before the value. */
const VALUE_AT = 12;
const RECORD_BYTES = 128;

export function modelPageTableOf(table: ModelTable, calls: ModelCalls): PageTable {
  const bytesAt = (words: Uint32Array, at: number) => new Uint8Array(words.buffer, words.byteOffset + 4 * at, table.api.value.bytes);
  return {
    get workLeft() {
      return Math.max(0, calls.current?.countsFor === "transaction" ? Math.min(calls.workLeft, calls.allowance) : calls.workLeft);
    },
    charge: (work) => calls.spend(work),
    requireWritable: () => calls.requireWritable(),
    halt(error) {
      throw error;
    },
    readPage(page, target, at) {
      const entry = table.entries[page];
      if (entry === undefined) bytesAt(target, at).fill(0);
      else bytesAt(target, at).set(entry.value);
    },
    writePage(page, source, at, pagesMax) {
      calls.spend(1);
      if (page >= Math.max(table.count, pagesMax)) calls.abort(MODULE_CODES.tableFull);
      while (table.count <= page) {
        calls.spend(table.recordsPerEntry);
        table.add(new Uint8Array(Uint32Array.of(table.count).buffer));
      }
      const [before, after] = [(table.entries[page] as Entry).value, bytesAt(source, at).slice()];
      const changed = new Set<number>();
      for (let index = 0; index < after.length; index++) {
        if (before[index] !== after[index]) changed.add(Math.floor((VALUE_AT + index) / RECORD_BYTES));
      }
      if (changed.size > 0) table.write(page, after);
      calls.spend(changed.size);
    },
  };
}
