/** CU101: a deposit refills the contract's bucket, so it first replaces the forged payments beyond one limit. CU102: anybody can
 *  reimburse its account. */

import type { AccountId } from "../../../../types/ids.ts";
import { rowsMaxOf } from "../../../../types/modules/rows.ts";
import { custody } from "../api.ts";
import { missingOf, withheldOf } from "../wire/books.ts";
import type { LogEntry } from "../wire/log.ts";
import { addressBytesOf } from "../wire/terms.ts";
import { type Books, booksOf, type CustodyContext, isBounded, store, withSupply } from "./context.ts";
import { canCredit, credit, isBadAccount } from "./credits.ts";

const WITHHELD_MAX = rowsMaxOf(custody, custody.tables.withheld);
/** Encoding its rows and its event. */
const WITHHOLDING_WORK = 24;

/** How much of a deposit would be withheld now. The part that repays its account's debt lowers the deficit anyway. */
export function amountToWithhold(
  context: CustodyContext,
  books: Books,
  { amount, repaid }: Readonly<Record<"amount" | "repaid", bigint>>,
): bigint {
  const limit = context.parameters.withdrawalMax;
  if (!isBounded(context) || books.unmatched <= limit) return 0n;
  return withheldOf(amount - repaid, { missing: missingOf(withSupply(context, { ...books, owed: books.owed - repaid })), limit });
}

/** Burns this much of the log's last entry against the deficit. */
export function withhold(context: CustodyContext, books: Books, { subject, address }: LogEntry, amount: bigint): void {
  if (amount === 0n) return;
  const { tables, block, emit, work } = context;
  const account = subject as AccountId;
  work.charge(WITHHOLDING_WORK);
  books.burnt += amount;
  emit.withheld({ account, entry: books.count, amount });
  // A full table must neither stall the log nor lift the bound.
  if (tables.withheld.count >= WITHHELD_MAX) return;
  const from = address === undefined ? new Uint8Array(0) : addressBytesOf(address);
  tables.withheld.put({ entry: books.count }, { account, amount, from, timeMs: block.timeMs });
  addToSum(context, amount);
}

/** CU13: returns the part of this entry that its account has never got. */
export function undoWithholding(context: CustodyContext, books: Books, entry: number): bigint {
  const amount = context.tables.withheld.get({ entry })?.amount ?? 0n;
  if (amount > 0n) remove(context, entry, amount);
  books.burnt -= amount;
  return amount;
}

export function reimburse(context: CustodyContext, entry: number): "ok" | "nothingWithheld" {
  const { tables, bank, parameters, sender, emit } = context;
  const row = tables.withheld.get({ entry });
  if (row === undefined || isBadAccount(context, row.account) || !canCredit(context, row.account)) return "nothingWithheld";
  const { account, amount } = row;
  bank.take({ asset: parameters.asset, amount });
  remove(context, entry, amount);
  const books = booksOf(context);
  books.issued -= amount;
  emit.reimbursed({ account, entry, amount, by: sender.id });
  credit(context, books, account, amount);
  store(context, books);
  return "ok";
}

export const withheldSumOf = ({ tables }: CustodyContext): bigint => tables.withheldSum.get({})?.withheld ?? 0n;

function remove(context: CustodyContext, entry: number, amount: bigint): void {
  context.tables.withheld.delete({ entry });
  addToSum(context, -amount);
}

function addToSum(context: CustodyContext, amount: bigint): void {
  context.tables.withheldSum.put({}, { withheld: withheldSumOf(context) + amount });
}
