/** How a deficit ends: the steps of an approved list take false money back (CU25), the venue covers the rest (CU22), and withdrawals
 *  reopen (CU26). A charge alone lowers no deficit; only money that is burnt does. */

import { unreachable } from "../../../types/assert.ts";
import { type AccountId, ZERO_HASH } from "../../../types/ids.ts";
import { OPERATION_BYTES } from "../../../types/transactions/transaction.ts";
import type { RecoveryStep } from "../api.ts";
import { stepHashOf } from "../crypto/hashes.ts";
import { deficitOf, isReserved, isStopped, positivePartOf, smallerOf } from "../wire/books.ts";
import type { LogHead } from "../wire/log.ts";
import { AMOUNT_LIMIT, RELEASED_MAX } from "../wire/terms.ts";
import { type Books, booksOf, type CustodyContext, needsRepair, store } from "./context.ts";
import { credit, dueTo, setDue } from "./credits.ts";
import { appliedAt } from "./journal.ts";
import { refund } from "./records.ts";

export function recover(context: CustodyContext, step: RecoveryStep): "ok" | "notOwner" | "noRepair" | "creditsStopped" | "wrongStep" {
  const { sender, issuing, emit } = context;
  const { account, slots } = step;
  // A debtor would send a step at a moment at which its operation fails.
  if (sender.id !== context.issuing.successorOf(context.parameters.feeAccount)) return "notOwner";
  const before = booksOf(context);
  if (!before.isUnderRepair) return "noRepair";
  if (isStopped(before)) return "creditsStopped";
  if (stepHashOf(step) !== before.nextStep || sender.isInCall) return "wrongStep";
  if (slots.length % OPERATION_BYTES !== 0 || slots.length > 0 !== (step.action === "run")) return "wrongStep";
  // The list goes on if the operation fails, or one account could hold up all others.
  const code = step.action === "run" && dueTo(context, account) < 0n ? issuing.runAs(account, slots) : undefined;
  if (code !== undefined) emit.ran({ account, code });
  // That operation may have changed the books.
  const books = booksOf(context);
  // An asset pays off a debt only if it has really been handed over.
  book(context, books, code === 0 && step.amount > 0n ? { ...step, action: "forgive" } : step);
  collect(context, books, account);
  books.nextStep = step.nextStep;
  books.progress++;
  store(context, books);
  return "ok";
}

export function reopen(context: CustodyContext): "ok" | "noRepair" | "creditsStopped" | "wrongStep" | "deficitLeft" {
  const { tables, emit } = context;
  const books = booksOf(context);
  if (!books.isUnderRepair && tables.held.count === 0) return "noRepair";
  if (isStopped(books)) return "creditsStopped";
  if (books.isUnderRepair) {
    if (!books.isApproved || books.nextStep !== ZERO_HASH) return "wrongStep";
    if (deficitOf(books) > books.deficitMax) return "deficitLeft";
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

function book(context: CustodyContext, books: Books, step: RecoveryStep): void {
  const { action, account, amount, id } = step;
  const { tables, emit } = context;
  const due = dueTo(context, account);
  switch (action) {
    case "charge":
      books.charged += amount;
      setDue(context, books, account, due - amount);
      emit.charged({ account, amount });
      break;
    case "forgive": {
      const forgiven = smallerOf(amount, positivePartOf(-due));
      books.forgiven += forgiven;
      setDue(context, books, account, due + forgiven);
      emit.forgiven({ account, amount: forgiven });
      break;
    }
    case "refund": {
      const record = tables.held.get({ id });
      if (due < 0n && record?.account === account && !isPayable(context, books, record) && !mayBecomePayable(context, books, record))
        refund(context, books, { id, ...record }, "repair");
      break;
    }
    case "burn":
    case "burnFund":
      burn(context, books, step);
      break;
    case "run":
      break;
    default:
      unreachable(action);
  }
}

/** CU25: false money that has no owner who could be charged. */
function burn({ issuing, parameters: { asset }, emit }: CustodyContext, books: Books, step: RecoveryStep): void {
  const { action, account, fund } = step;
  if (!isReserved(account)) return;
  let { amount } = step;
  if (action === "burnFund") amount = issuing.seizeFromFund({ fund, asset, amount });
  else if (!issuing.seize({ from: account, asset, amount })) return;
  books.issued -= amount;
  books.burnt += amount;
  emit.covered({ by: account, amount });
}

/** CU8: whether the contract would take signatures of a record with this count and hash. An entry that is too old to be kept is true. */
function isPayable(context: CustodyContext, books: Books, { count, logHash }: LogHead): boolean {
  return count >= books.movedAt && count <= books.count && (appliedAt(context, count)?.entryHash ?? logHash) === logHash;
}

/** CU25: until the true log differs from the undone one, a thief can make the false deposits for real, and use its old signatures. */
const mayBecomePayable = ({ tables }: CustodyContext, books: Books, { count }: LogHead): boolean =>
  count > books.count && tables.undone.has({ logHash: books.logHash });

/** Burns what the account owes, as far as its balance goes. Returns false if that is nothing. */
function collect(context: CustodyContext, books: Books, account: AccountId): boolean {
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
