/** CU13: keeps the latest entries, so that a repair can undo them. */

import type { AppliedEntry } from "../api.ts";
import { findInEntries, putInEntries } from "../earlier/version_1.ts";
import { ENTRIES_KEPT } from "../wire/terms.ts";
import { type CustodyContext, isVersion1 } from "./context.ts";

export const appliedAt = ({ tables }: CustodyContext, entry: number): AppliedEntry | undefined =>
  tables.journal.get({ entry }) ?? findInEntries(tables, entry);

export function keep(context: CustodyContext, entry: number, applied: AppliedEntry): void {
  if (entry > ENTRIES_KEPT) forget(context, entry - ENTRIES_KEPT);
  putInEntries(context.tables, entry, applied);
  if (!isVersion1(context)) context.tables.journal.put({ entry }, applied);
}

export function forget(context: CustodyContext, entry: number): void {
  context.tables.entries.delete({ entry });
  if (!isVersion1(context)) context.tables.journal.delete({ entry });
}
