/** X116: a payment that its payee cannot take waits for that payee, and fails nothing. */

import type { Context, Payment } from "./context.ts";
import { addToEscrow } from "./holders.ts";

export function payOrOwe(context: Context, payment: Payment): void {
  if (!tryPay(context, payment)) owe(context, payment, 0n);
}

export const tryPay = ({ bank }: Context, { account, asset, amount }: Payment): boolean =>
  bank.tryPay({ to: account, asset, amount }) === "ok";

export function owe(context: Context, payment: Payment, deposit: bigint): void {
  const { tables, emit } = context;
  const key = { asset: payment.asset, account: payment.account };
  const before = tables.owed.get(key) ?? { amount: 0n, deposit: 0n };
  tables.owed.put(key, { amount: before.amount + payment.amount, deposit: before.deposit + deposit });
  addToEscrow(context, payment);
  emit.owing(payment);
}
