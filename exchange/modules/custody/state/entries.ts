/** Applies an entry of the contract's log (CU4, CU9, CU16, CU17), and undoes one for a repair (CU13). No entry can fail: one that cannot
 *  have its effect raises an alarm. */

import { unreachable } from "../../../../types/assert.ts";
import { type AccountId, ZERO_HASH } from "../../../../types/ids.ts";
import type { AppliedEntry, WithdrawalRecord } from "../api.ts";
import { hasDebts, hasVoids } from "../versions.ts";
import { positivePartOf, smallerOf } from "../wire/books.ts";
import type { LogEntry, LogHead } from "../wire/log.ts";
import { AMOUNT_LIMIT, addressOf, NOBODY } from "../wire/terms.ts";
import type { Books, CustodyContext } from "./context.ts";
import { canCredit, credit, dueTo, isBadAccount, setDue } from "./credits.ts";
import { appliedAt, forget, keep } from "./journal.ts";
import { deleteRecord, findRecord, refund } from "./records.ts";
import { amountToWithhold, undoWithholding, withhold } from "./withholding.ts";

type Effect = AppliedEntry["effect"];

interface Outcome {
  readonly effect: Effect;
  /** The record that the entry has deleted. */
  readonly record?: WithdrawalRecord;
}

interface Consequences {
  /** The sums to which the entry's amount is added. */
  readonly sums: readonly ("deposited" | "paid" | "unmatched" | "covered")[];
  readonly alarm?: "amountOutOfRange" | "badAccount" | "creditsFull" | "unmatchedPayment";
}

const CONSEQUENCES: Readonly<Record<Effect, Consequences>> = {
  deposit: { sums: ["deposited"] },
  badAccount: { sums: ["deposited"], alarm: "badAccount" },
  creditsFull: { sums: ["deposited"], alarm: "creditsFull" },
  payment: { sums: ["paid"] },
  unmatchedPayment: { sums: ["paid", "unmatched"], alarm: "unmatchedPayment" },
  forgedPayment: { sums: ["paid", "unmatched"], alarm: "unmatchedPayment" },
  amountOutOfRange: { sums: [], alarm: "amountOutOfRange" },
  cover: { sums: ["covered"] },
  void: { sums: [] },
  move: { sums: [] },
  none: { sums: [] },
};

const NO_RECORD = { number: 0, account: NOBODY, to: new Uint8Array(0), amount: 0n, count: 0, logHash: ZERO_HASH, timeMs: 0 };
/** Encoding its rows and events. */
const ENTRY_WORK = 32;

export function applyEntry(context: CustodyContext, books: Books, entry: LogEntry, logHash: string): void {
  const { emit, work, block } = context;
  const { subject } = entry;
  work.charge(ENTRY_WORK);
  books.count++;
  books.logHash = logHash;
  // CU23: an undone entry that returns was not false. A successor chain goes on comparing with its genesis.
  if (books.isUnderRepair && books.sinceHeight > 1) books.sinceHeight = context.tables.undone.get({ logHash })?.height ?? books.sinceHeight;
  books.canVoid = entry.address !== undefined;
  const isInRange = entry.amount < AMOUNT_LIMIT;
  const amount = isInRange ? entry.amount : 0n;
  const { effect, record = NO_RECORD }: Outcome = isInRange ? applyByKind(context, books, entry) : { effect: "amountOutOfRange" };
  const { sums, alarm } = CONSEQUENCES[effect];
  for (const sum of sums) books[sum] += amount;
  if (alarm !== undefined) {
    books.alarms++;
    emit.alarm({ entry: books.count, reason: alarm, subject, amount });
  }
  keep(context, books.count, {
    ...record,
    effect,
    subject,
    entryAmount: amount,
    entryHash: logHash,
    height: block.height,
    appliedAtMs: block.timeMs,
  });
}

/** Undoes an entry if it is still kept. `head` is the true log. */
export function undoEntry(context: CustodyContext, books: Books, entry: number, head: LogHead): void {
  const applied = appliedAt(context, entry);
  if (applied === undefined) return;
  forget(context, entry);
  const { effect, subject, entryAmount: amount, ...record } = applied;
  const { sums, alarm } = CONSEQUENCES[effect];
  for (const sum of sums) books[sum] -= amount;
  if (alarm !== undefined) books.alarms--;
  const credited = amount - undoWithholding(context, books, entry);
  if (effect === "deposit") setDue(context, books, subject as AccountId, dueTo(context, subject as AccountId) - credited);
  const wasRefunded = effect === "void" || effect === "forgedPayment";
  if (wasRefunded) setDue(context, books, record.account, dueTo(context, record.account) - record.amount);
  if (!wasRefunded && effect !== "payment") return;
  const { withdrawals, held } = context.tables;
  books.unpaid += record.amount;
  // CU23: a restored record is held too, since it may have been held before. It keeps its own count and hash.
  if (!hasVoids(context.api.version)) withdrawals.put({ id: subject }, { ...record, ...head });
  else held.put({ id: subject }, record);
}

function applyByKind(context: CustodyContext, books: Books, entry: LogEntry): Outcome {
  switch (entry.kind) {
    case "deposit":
      return applyDeposit(context, books, entry);
    case "payment":
      return applyPayment(context, books, entry);
    case "void":
      return applyVoid(context, books, entry);
    case "cover":
      context.emit.covered({ by: NOBODY, amount: entry.amount });
      return { effect: "cover" };
    case "move":
      return { effect: "move" };
    case "return":
      return { effect: "none" };
    default:
      return unreachable(entry.kind);
  }
}

/** CU2: the amount is what has really arrived in the contract. */
function applyDeposit(context: CustodyContext, books: Books, entry: LogEntry): Outcome {
  const { amount } = entry;
  const account = entry.subject as AccountId;
  const alarm = isBadAccount(context, account) ? "badAccount" : canCredit(context, account) ? undefined : "creditsFull";
  if (alarm !== undefined) {
    // CU101: a deposit that credits nobody has refilled the bucket too.
    withhold(context, books, entry, amountToWithhold(context, books, { amount, repaid: 0n }));
    return { effect: alarm };
  }
  const repaid = smallerOf(positivePartOf(-dueTo(context, account)), amount);
  const withheld = amountToWithhold(context, books, { amount, repaid });
  context.emit.deposited({ account, entry: books.count, amount, repaid });
  withhold(context, books, entry, withheld);
  credit(context, books, account, amount - withheld);
  return { effect: "deposit" };
}

function applyPayment(context: CustodyContext, books: Books, { subject: id, amount, address }: LogEntry): Outcome {
  const record = findRecord(context, id);
  if (record === undefined) return { effect: "unmatchedPayment" };
  // The first contract does not log the recipient.
  if (record.amount === amount && (address === undefined || address === addressOf(record.to))) {
    deleteRecord(context, books, record);
    context.emit.paid({ account: record.account, id, entry: books.count, amount });
    return { effect: "payment", record };
  }
  if (!hasDebts(context.api.version) || !canCredit(context, record.account)) return { effect: "unmatchedPayment" };
  // CU17: the id is used up, so the true withdrawal can never be paid.
  refund(context, books, record, "forged");
  return { effect: "forgedPayment", record };
}

function applyVoid(context: CustodyContext, books: Books, { subject: id }: LogEntry): Outcome {
  const record = findRecord(context, id);
  if (record === undefined || !canCredit(context, record.account)) return { effect: "none" };
  refund(context, books, record, "voided");
  return { effect: "void", record };
}
