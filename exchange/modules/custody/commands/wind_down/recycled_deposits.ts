/** CU121: finds the credits that should have replaced forged payments. Version 2 makes them, and so does version 3 after a stolen plan. */

import type { AccountId } from "../../../../../types/ids.ts";
import type { AppliedEntry } from "../../api.ts";
import { smallerOf, withheldOf } from "../../wire/books.ts";

type Row = AppliedEntry & { readonly entry: number };

const isForged = ({ effect }: Row): boolean => effect === "unmatchedPayment" || effect === "forgedPayment";

/** `journal` is oldest first. Covers count for the oldest forged payments, so a theft that the venue has covered touches no deposit.
 *  `height` is the block of the first payment that is still missing, or undefined if the journal no longer has it. */
export function recycledDepositsOf(journal: readonly Row[], { missing: now, limit }: Readonly<Record<"missing" | "limit", bigint>>) {
  let before = now;
  let first = journal.length;
  for (const [at, row] of [...journal.entries()].reverse()) {
    if (before <= 0n) break;
    if (!isForged(row)) continue;
    before -= row.entryAmount;
    first = at;
  }
  const deposits: { entry: number; account: AccountId; amount: bigint; from: undefined }[] = [];
  let missing = smallerOf(before, 0n);
  for (const row of journal.slice(first)) {
    if (isForged(row)) missing += row.entryAmount;
    const amount = row.effect === "deposit" ? withheldOf(row.entryAmount, { missing, limit }) : 0n;
    if (amount > 0n) deposits.push({ entry: row.entry, account: row.subject as AccountId, amount, from: undefined });
    missing -= amount;
  }
  return { deposits, height: before > 0n ? undefined : journal[first]?.height };
}
