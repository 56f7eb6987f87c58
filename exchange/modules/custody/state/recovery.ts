/** How a deficit ends: debtors repay (CU13), the venue covers the rest (CU22), and withdrawals reopen (CU26). */

import type { AccountId } from "../../../../types/ids.ts";
import { findUnfinished } from "../earlier/lists.ts";
import { hasRepairs } from "../versions.ts";
import { deficitOf, isReserved, isStopped, positivePartOf, smallerOf } from "../wire/books.ts";
import type { LogHead } from "../wire/log.ts";
import { AMOUNT_LIMIT, RELEASED_MAX } from "../wire/terms.ts";
import { type Books, booksOf, type CustodyContext, isInDeficit, needsRepair, store } from "./context.ts";
import { credit, dueTo, setDue } from "./credits.ts";
import { appliedAt } from "./journal.ts";

export function reopen(context: CustodyContext): "ok" | "noRepair" | "creditsStopped" | "wrongStep" | "deficitLeft" {
  const { tables, emit } = context;
  const books = booksOf(context);
  if (!books.isUnderRepair && tables.held.count === 0) return "noRepair";
  if (isStopped(books)) return "creditsStopped";
  if (isInDeficit(context)) return "deficitLeft";
  if (books.isUnderRepair) {
    const unfinished = hasRepairs(context.api.version) ? findUnfinished(books) : undefined;
    if (unfinished !== undefined) return unfinished;
    store(context, { ...books, isUnderRepair: false });
    emit.reopened({ repair: books.repairs, deficit: positivePartOf(deficitOf(books)) });
  }
  for (const { key, value: record } of tables.held.list({ limit: RELEASED_MAX }).entries) {
    tables.held.delete(key);
    // One that could be paid already keeps its hash, so that no later repair takes it for unpayable.
    const head = isPayable(context, books, record) ? record : books;
    tables.withdrawals.put(key, { ...record, count: head.count, logHash: head.logHash });
    emit.released({ account: record.account, id: key.id });
  }
  return "ok";
}

export function repay(context: CustodyContext): "ok" | "nothingOwed" {
  const books = booksOf(context);
  if (!collect(context, books, context.sender.id)) return "nothingOwed";
  store(context, books);
  return "ok";
}

export function cover(context: CustodyContext, amount: bigint): "ok" | "badAmount" {
  const { bank, parameters, sender, emit } = context;
  if (amount === 0n || amount >= AMOUNT_LIMIT) return "badAmount";
  bank.take({ asset: parameters.asset, amount });
  const books = booksOf(context);
  books.issued -= amount;
  books.burnt += amount;
  store(context, books);
  emit.covered({ by: sender.id, amount });
  return "ok";
}

export function reclaim(context: CustodyContext): "ok" | "notOwner" | "underRepair" | "noReserve" {
  const feeAccount = context.issuing.successorOf(context.parameters.feeAccount);
  if (context.sender.id !== feeAccount) return "notOwner";
  const books = booksOf(context);
  if (needsRepair(context, books)) return "underRepair";
  const reserve = -deficitOf(books);
  if (reserve <= 0n) return "noReserve";
  books.reclaimed += reserve;
  credit(context, books, feeAccount, reserve);
  store(context, books);
  return "ok";
}

/** CU8: whether the contract would take signatures of a record with this count and hash. An entry that is too old to be kept is true. */
export function isPayable(context: CustodyContext, books: Books, { count, logHash }: LogHead): boolean {
  return count >= books.movedAt && count <= books.count && (appliedAt(context, count)?.entryHash ?? logHash) === logHash;
}

/** Burns what the account owes, as far as its balance goes. Returns false if that is nothing. */
export function collect(context: CustodyContext, books: Books, account: AccountId): boolean {
  const { bank, issuing, emit } = context;
  const { asset } = context.parameters;
  const due = dueTo(context, account);
  if (due >= 0n || isReserved(account)) return false;
  const amount = smallerOf(-due, bank.balanceOf({ account, asset }));
  if (amount <= 0n || !issuing.seize({ from: account, asset, amount })) return false;
  books.issued -= amount;
  setDue(context, books, account, due + amount);
  emit.collected({ account, amount });
  return true;
}
