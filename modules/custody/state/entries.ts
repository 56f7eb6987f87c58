/** Applies an entry of the contract's log (CU4, CU9), and undoes one for a repair (CU13). No entry can fail: one that cannot have its
 *  effect raises an alarm. */

import type { ValuesOf } from "../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { custody } from "../api.ts";
import type { LogEntry, LogHead } from "../wire/log.ts";
import { AMOUNT_LIMIT, ENTRIES_KEPT, NOBODY, WITNESSES_MAX } from "../wire/terms.ts";
import type { Books, CustodyContext } from "./context.ts";
import { credit, dueTo, hasRoomFor, setDue } from "./credits.ts";

type Kept = ValuesOf<typeof custody.tables.entries.value>;
type Outcome = Pick<Kept, "effect"> & Partial<Pick<Kept, "number" | "account" | "to" | "timeMs">>;

/** Encoding its rows and events. */
const ENTRY_WORK = 32;

export function applyEntry(context: CustodyContext, books: Books, entry: LogEntry, logHash: string): void {
  const { tables, emit, work } = context;
  work.charge(ENTRY_WORK);
  books.count++;
  books.logHash = logHash;
  const isInRange = entry.amount < AMOUNT_LIMIT;
  const apply = entry.kind === "deposit" ? applyDeposit : applyPayment;
  const outcome: Outcome = isInRange ? apply(context, books, entry) : { effect: "amountOutOfRange" };
  const { effect, number = 0, account = NOBODY, to = new Uint8Array(0), timeMs = 0 } = outcome;
  const [subject, amount] = [entry.subject, isInRange ? entry.amount : 0n];
  if (effect !== "deposit" && effect !== "payment") {
    books.alarms++;
    emit.alarm({ entry: books.count, reason: effect, subject, amount });
  }
  if (books.count > ENTRIES_KEPT) tables.entries.delete({ entry: books.count - ENTRIES_KEPT });
  tables.entries.put({ entry: books.count }, { effect, subject, amount, logHash, number, account, to, timeMs });
}

/** Undoes an entry if it is still kept. A record that it restores gets the count and hash of `head`. */
export function undoEntry(context: CustodyContext, books: Books, entry: number, head: LogHead): void {
  const { entries, withdrawals } = context.tables;
  const kept = entries.get({ entry });
  if (kept === undefined) return;
  entries.delete({ entry });
  const { effect, subject, amount, number, account, to, timeMs } = kept;
  if (effect !== "deposit" && effect !== "payment") books.alarms--;
  if (effect === "payment" || effect === "unmatchedPayment") books.paid -= amount;
  else books.deposited -= amount;
  if (effect === "unmatchedPayment") books.unmatched -= amount;
  if (effect === "deposit") setDue(context, books, subject as AccountId, dueTo(context, subject as AccountId) - amount);
  if (effect !== "payment") return;
  withdrawals.put({ id: subject }, { number, account, to, amount, ...head, timeMs });
  books.unpaid += amount;
}

function applyDeposit(context: CustodyContext, books: Books, { subject, amount }: LogEntry): Outcome {
  const account = subject as AccountId;
  books.deposited += amount;
  if (account === NOBODY || account === context.bank.account) return { effect: "badAccount" };
  const { bank, parameters } = context;
  // A full table must not hurt an account that can be paid at once.
  const isOpen = (): boolean => bank.balanceOf({ account, asset: parameters.asset }) > 0n;
  if (!hasRoomFor(context, account) && !isOpen()) return { effect: "creditsFull" };
  const owed = -dueTo(context, account);
  context.emit.deposited({ account, entry: books.count, amount, repaid: owed <= 0n ? 0n : owed < amount ? owed : amount });
  credit(context, books, account, amount);
  return { effect: "deposit" };
}

function applyPayment({ tables, emit }: CustodyContext, books: Books, { subject: id, amount }: LogEntry): Outcome {
  const record = tables.withdrawals.get({ id });
  books.paid += amount;
  if (record?.amount !== amount) {
    books.unmatched += amount;
    return { effect: "unmatchedPayment" };
  }
  tables.withdrawals.delete({ id });
  // An earlier list may have been longer than the present one.
  for (let position = 0; position < WITNESSES_MAX; position++) tables.signatures.delete({ number: record.number, position });
  books.unpaid -= amount;
  emit.paid({ account: record.account, id, entry: books.count, amount });
  return { effect: "payment", ...record };
}
