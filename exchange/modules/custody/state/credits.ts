/** CU4: credits an account, and opens it if need be. What cannot be credited waits, so no account can stall the log. */

import type { AccountId } from "../../../../types/ids.ts";
import { rowsMaxOf } from "../../../../types/modules/rows.ts";
import { custody } from "../api.ts";
import { NOBODY } from "../wire/terms.ts";
import type { Books, CustodyContext } from "./context.ts";

export const CREDITS_MAX = rowsMaxOf(custody, custody.tables.credits);
/** An account, its nonce window, and three movements. */
const OPENING_WORK = 32;

/** What waits for the account, or below 0 what it owes. */
export function dueTo({ tables }: CustodyContext, account: AccountId): bigint {
  const row = tables.credits.get({ account });
  return row === undefined ? 0n : row.waiting - row.owed;
}

export const isBadAccount = ({ bank }: CustodyContext, account: AccountId): boolean => account === NOBODY || account === bank.account;

/** Whether `credit` and `setDue` can store what they leave for this account. */
const hasRoomFor = ({ tables }: CustodyContext, account: AccountId): boolean =>
  tables.credits.count < CREDITS_MAX || tables.credits.has({ account });

/** Whether `credit` can take an amount for this account. A full table must not hurt one that can be paid at once. */
export const canCredit = (context: CustodyContext, account: AccountId): boolean =>
  hasRoomFor(context, account) || context.bank.balanceOf({ account, asset: context.parameters.asset }) > 0n;

/** Mints the amount for the account, with what waits for it and less what it owes. Returns false if that has to wait. */
export function credit(context: CustodyContext, books: Books, account: AccountId, amount: bigint): boolean {
  const due = dueTo(context, account) + amount;
  const openingCost = due > 0n ? mint(context, account, due) : undefined;
  setDue(context, books, account, openingCost === undefined ? due : 0n);
  if (openingCost === undefined) return due <= 0n;
  books.issued += due;
  context.emit.credited({ account, amount: due, openingCost });
  return true;
}

export function setDue(context: CustodyContext, books: Books, account: AccountId, due: bigint): void {
  const { credits } = context.tables;
  const before = credits.get({ account });
  const after = { waiting: due > 0n ? due : 0n, owed: due < 0n ? -due : 0n };
  books.waiting += after.waiting - (before?.waiting ?? 0n);
  books.owed += after.owed - (before?.owed ?? 0n);
  if (due === 0n) credits.delete({ account });
  else credits.put({ account }, after);
}

/** Returns what opening the account has cost. Undefined: nothing was minted. */
function mint({ bank, issuing, parameters: { asset }, work }: CustodyContext, named: AccountId, amount: bigint): bigint | undefined {
  // AK19: a deposit cannot be refused any more, so one for a key goes to that key's account.
  const to = bank.accountOf(named);
  const code = bank.tryPay({ to, asset, amount });
  if (code === "ok") return 0n;
  // Deposits and rent are due in the fee asset, so no other asset can pay for an opening.
  if (code !== "payeeNotFound" || asset !== bank.feeAsset) return undefined;
  work.charge(OPENING_WORK);
  return issuing.openWith({ to, amount });
}
