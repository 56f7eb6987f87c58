/** What only version 1 needs: its table `entries`, which its clients still read, and its repair, which holds no record. */

import { rowsOf } from "../../../../ledger/modules/funds.ts";
import type { ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { AppliedEntry, custody } from "../api.ts";
import type { LogHead } from "../wire/log.ts";

type Tables = ModuleContext<typeof custody>["tables"];

/** The table has no effect for entries other than deposits and payments. */
export function putInEntries({ entries }: Tables, entry: number, applied: AppliedEntry): void {
  const effect = applied.effect === "forgedPayment" ? "unmatchedPayment" : applied.effect;
  if (effect === "void" || effect === "cover" || effect === "move" || effect === "none") return;
  entries.put({ entry }, { ...applied, effect, amount: applied.entryAmount, logHash: applied.entryHash });
}

/** The table lacks the height, and the count of a paid record. That record gets the payment's own count, so a repair holds it. */
export function findInEntries({ entries }: Tables, entry: number): AppliedEntry | undefined {
  const row = entries.get({ entry });
  return row && { ...row, entryAmount: row.amount, entryHash: row.logHash, height: 0, appliedAtMs: 0, count: entry };
}

/** Gives the true count and hash to the records that were made on a false log, whoever has made them. */
export function renewFalseRecords({ withdrawals }: Tables, head: LogHead): void {
  for (const { id, ...record } of rowsOf(withdrawals)) {
    if (record.count > head.count) withdrawals.put({ id }, { ...record, ...head });
  }
}
