/** What owners do without the operator. ZK5 they open accounts and deposit. ZK8, ZK16 they exit. */

import { disputeTimeOf } from "../../../../types/modules/dispute_time.ts";
import { PUBLIC_IDS } from "../api.ts";
import { commitmentOf, tagOf, unmaskBalance } from "../crypto/accounts.ts";
import { admissionsOf, earlierAdmissionIn } from "../earlier/admissions.ts";
import { commitsBalances } from "../versions.ts";
import { elementOfHex, isElement, ZERO_HEX } from "../wire/elements.ts";
import { BALANCE_LIMIT, ID_MAX } from "../wire/shapes.ts";
import { reserveId } from "./admissions.ts";
import { type Context, type Input, versionOf } from "./context.ts";

export function open(context: Context, { rollup, tag, keyNonce }: Input<"open">) {
  const { tables, bank, sender, emit, parameters, changes } = context;
  const [record, owner] = [tables.rollups.get({ rollup }), sender.id];
  if (record === undefined) return "rollupNotFound";
  if (record.isRetired) return "rollupRetired";
  const admission = earlierAdmissionIn(context, record, { rollup, tag, keyNonce });
  if (admission !== undefined) return reserveId(context, record, admission);
  if (sender.isInCall) return "needsKey";
  if (!isElement(tag)) return "badElement";
  if (tables.owners.has({ rollup, owner })) return "accountExists";
  const admissions = admissionsOf(context);
  const admitted = admissions.get({ rollup, owner })?.id;
  if (admitted === undefined && record.lastId >= (changes.privatePlaces ? PUBLIC_IDS : ID_MAX)) return "rollupFull";
  bank.take({ amount: parameters.accountFee });
  const id = admitted ?? record.lastId + 1;
  const empty = { value: ZERO_HEX, salt: 0n, waiting: 0n, lastSheet: ZERO_HEX, isExiting: false, exitAtMs: 0 };
  if (admitted === undefined) tables.rollups.put({ rollup }, { ...record, lastId: id });
  else admissions.delete({ rollup, owner });
  tables.accounts.put({ rollup, id }, { owner, tag, keyNonce, ...empty });
  tables.owners.put({ rollup, owner }, { id });
  emit.opened({ rollup, id, owner });
  return "ok";
}

export function deposit(context: Context, { rollup, amount }: Input<"deposit">) {
  const own = findOwn(context, rollup);
  if (typeof own === "string") return own;
  const { record, id, account } = own;
  if (record.isRetired) return "rollupRetired";
  if (account.isExiting) return "exiting";
  if (record.escrow + amount >= BALANCE_LIMIT) return "escrowTooLarge";
  context.bank.take({ amount, asset: record.asset });
  context.tables.rollups.put({ rollup }, { ...record, escrow: record.escrow + amount });
  context.tables.accounts.put({ rollup, id }, { ...account, waiting: account.waiting + amount });
  context.emit.deposited({ rollup, id, owner: account.owner, amount });
  return "ok";
}

export function requestExit(context: Context, { rollup }: Input<"exit">) {
  const own = findOwn(context, rollup);
  if (typeof own === "string") return own;
  const { id, account } = own;
  if (account.isExiting) return "exiting";
  const exitAtMs = disputeTimeOf(context.tables.clock) + context.parameters.exitMs;
  context.tables.accounts.put({ rollup, id }, { ...account, isExiting: true, exitAtMs });
  context.emit.exitRequested({ rollup, id, owner: account.owner, exitAtMs });
  return "ok";
}

export function claim(context: Context, { rollup, key }: Input<"claim">) {
  const own = findLeaving(context, rollup);
  if (typeof own === "string") return own;
  const { id, account } = own;
  if (!isElement(key)) return "badElement";
  // ZK16: no program should work by publishing a key that it could keep.
  if (commitsBalances(versionOf(context)) && context.tables.commitments.has({ rollup, id })) return "hasCommitment";
  // No batch has named an account without a mask, so a wrong tag traps no deposit.
  const isMasked = account.salt !== 0n;
  if (isMasked && tagOf(elementOfHex(key)) !== account.tag) return "wrongKey";
  return payOut(context, own, isMasked ? unmaskBalance(elementOfHex(key), account) : 0n);
}

export function claimBalance(context: Context, { rollup, balance, blinding }: Input<"claimBalance">) {
  const own = findLeaving(context, rollup);
  if (typeof own === "string") return own;
  const { id, account } = own;
  if (!isElement(blinding)) return "badElement";
  if (account.salt === 0n) return balance === 0n ? payOut(context, own, 0n) : "wrongOpening";
  const stored = context.tables.commitments.get({ rollup, id });
  if (stored === undefined) return "noCommitment";
  if (commitmentOf({ balance, blinding: elementOfHex(blinding) }) !== stored.commitment) return "wrongOpening";
  context.tables.commitments.delete({ rollup, id });
  return payOut(context, own, balance);
}

function findLeaving(context: Context, rollup: number) {
  const own = findOwn(context, rollup);
  if (typeof own === "string") return own;
  if (!own.account.isExiting) return "notExiting";
  if (disputeTimeOf(context.tables.clock) < own.account.exitAtMs) return "exitTooEarly";
  return own;
}

/** Pays the balance and the waiting deposits, and closes the account. */
function payOut({ tables, bank, emit }: Context, own: Exclude<ReturnType<typeof findOwn>, string>, balance: bigint) {
  const { rollup, record, id, account } = own;
  const amount = account.waiting + balance;
  if (amount > record.escrow) return "escrowTooSmall";
  const { owner } = account;
  bank.pay({ to: owner, amount, asset: record.asset });
  tables.rollups.put({ rollup }, { ...record, escrow: record.escrow - amount });
  tables.accounts.delete({ rollup, id });
  tables.owners.delete({ rollup, owner });
  emit.exited({ rollup, id, owner, amount });
  return "ok";
}

function findOwn({ tables, sender }: Context, rollup: number) {
  const record = tables.rollups.get({ rollup });
  if (record === undefined) return "rollupNotFound";
  const id = tables.owners.get({ rollup, owner: sender.id })?.id ?? 0;
  const account = tables.accounts.get({ rollup, id });
  return account === undefined ? "noAccount" : { rollup, record, id, account };
}
