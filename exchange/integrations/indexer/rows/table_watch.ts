/** Reports which entries of a table of the state have changed since it was last asked. */

import type { RecordTable } from "../../../../ledger/tables/record_table.ts";

export interface Changes<Entry> {
  /** The changed entries as they were, and as they are. An entry may have moved to another slot, so apply `before` first. */
  readonly before: readonly Entry[];
  readonly after: readonly Entry[];
}

export class TableWatch<Entry extends object> {
  readonly #entries = new Map<number, Entry>();
  readonly #written = new Set<number>();
  #table: RecordTable | undefined;

  /** It reads a table whole when it first sees it. `read` returns undefined for a slot that is free or of no interest. */
  take(table: RecordTable, read: (slot: number) => Entry | undefined, recordsPerEntry = 1): Changes<Entry> {
    if (table !== this.#table) this.#attach(table, recordsPerEntry);
    const before: Entry[] = [];
    const after: Entry[] = [];
    for (const slot of Uint32Array.from(this.#written).sort()) {
      const old = this.#entries.get(slot);
      const now = slot > 0 && slot < table.count ? read(slot) : undefined;
      if (old !== undefined && now !== undefined && isSame(old, now)) continue;
      if (old !== undefined) before.push(old);
      if (now === undefined) this.#entries.delete(slot);
      else {
        this.#entries.set(slot, now);
        after.push(now);
      }
    }
    this.#written.clear();
    return { before, after };
  }

  #attach(table: RecordTable, recordsPerEntry: number): void {
    this.#table = table;
    for (const slot of this.#entries.keys()) this.#written.add(slot);
    for (let slot = 1; slot < table.count; slot += recordsPerEntry) this.#written.add(slot);
    table.onChanges = ({ items, count }) => {
      for (const slot of items.subarray(0, count)) this.#written.add(slot - ((slot - 1) % recordsPerEntry));
    };
  }
}

function isSame<Entry extends object>(left: Entry, right: Entry): boolean {
  for (const field in left) if (left[field] !== right[field]) return false;
  return true;
}
