/** CU13: keeps the latest entries, so that a repair can undo them. */

import type { AppliedEntry } from "../api.ts";
import { findInEntries, putInEntries } from "../earlier/version_1.ts";
import { hasJournal } from "../versions.ts";
import { ENTRIES_KEPT, ENTRY_KEPT_MS_MIN } from "../wire/terms.ts";
import type { CustodyContext } from "./context.ts";

export const appliedAt = ({ tables }: CustodyContext, entry: number): AppliedEntry | undefined =>
  tables.journal.get({ entry }) ?? findInEntries(tables, entry);

/** Whether this entry would displace none that is recent. Stolen keys could otherwise make their false entries final within seconds. */
export function hasRoomUpTo(context: CustodyContext, entry: number): boolean {
  if (!hasJournal(context.api.version) || entry <= ENTRIES_KEPT) return true;
  const displaced = context.tables.journal.get({ entry: entry - ENTRIES_KEPT });
  return displaced === undefined || context.block.timeMs >= displaced.appliedAtMs + ENTRY_KEPT_MS_MIN;
}

export function keep(context: CustodyContext, entry: number, applied: AppliedEntry): void {
  if (entry > ENTRIES_KEPT) forget(context, entry - ENTRIES_KEPT);
  putInEntries(context.tables, entry, applied);
  if (hasJournal(context.api.version)) context.tables.journal.put({ entry }, applied);
}

export function forget(context: CustodyContext, entry: number): void {
  context.tables.entries.delete({ entry });
  if (hasJournal(context.api.version)) context.tables.journal.delete({ entry });
}
