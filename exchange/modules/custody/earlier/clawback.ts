/** Version 2, frozen. CU25: the steps of an approved list take false money back. A charge alone lowers no deficit; only money that is
 *  burnt does. */

import { unreachable } from "../../../../types/assert.ts";
import { OPERATION_BYTES } from "../../../../types/transactions/transaction.ts";
import type { RecoveryStep } from "../api.ts";
import { stepHashOf } from "../crypto/hashes.ts";
import { type Books, booksOf, type CustodyContext, store } from "../state/context.ts";
import { dueTo, setDue } from "../state/credits.ts";
import { refund } from "../state/records.ts";
import { collect, isPayable } from "../state/recovery.ts";
import { isReserved, isStopped, positivePartOf, smallerOf } from "../wire/books.ts";
import type { LogHead } from "../wire/log.ts";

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

/** CU25: until the true log differs from the undone one, a thief can make the false deposits for real, and use its old signatures. */
const mayBecomePayable = ({ tables }: CustodyContext, books: Books, { count }: LogHead): boolean =>
  count > books.count && tables.undone.has({ logHash: books.logHash });
