/** The model of stops, ballots and the steps of a repair. */

import { rowsOf } from "../../../../ledger/modules/funds.ts";
import type { PendingOperation } from "../../../../ledger/modules/interface.ts";
import { idText } from "../../../../ledger/tables/record_layout.ts";
import { asciiBytes, toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { MARKET_OPERATION_KINDS } from "../../../../types/markets/market_operation.ts";
import { encodePayload } from "../../../../types/modules/layout.ts";
import { OPERATION_KINDS } from "../../../../types/transactions/transaction.ts";
import { custody, type WithdrawalRecord } from "../api.ts";
import { hash, type Input, type ModelBooks, ZERO } from "./model_books.ts";
import { keptAt } from "./model_log.ts";

const hasNoKey = (account: string): boolean => account.startsWith(toHex(asciiBytes("sealstone ")));
export const bitOf = ({ position }: ModelBooks): number => (position < 0 ? 0 : 2 ** position);

export const ballotOf = ({ tables, context }: ModelBooks) =>
  tables.ballots.get({ witness: context.sender.id }) ?? {
    quote: 0n,
    quotedAtMs: 0,
    progress: 0,
    firstStep: ZERO,
    deficitMax: 0n,
    unbacked: 0n,
  };

export function quoteFee(books: ModelBooks, { fee: quote }: Input<"quoteFee">) {
  const { sender, block, emit } = books.context;
  if (books.position < 0) return "notWitness";
  const before = books.fee;
  books.tables.ballots.put({ witness: sender.id }, { ...ballotOf(books), quote, quotedAtMs: block.timeMs });
  const quotes = rowsOf(books.tables.ballots).map((each) => each.quote);
  const ofMajority = quotes.filter((each) => 2 * quotes.filter((other) => other >= each).length > books.witnesses.length);
  books.set({ quotedFee: ofMajority.find((each) => ofMajority.every((other) => other <= each)) ?? 0n });
  if (books.fee !== before) emit.feeSet({ fee: books.fee });
  return "ok";
}

export const hasStopLeft = (books: ModelBooks): boolean => (bitOf(books) & ~books.controls.usedStops) > 0;

export function stopError(books: ModelBooks) {
  if (books.context.issuing.isGuardian()) return books.controls.stoppingGuardian === ZERO ? undefined : "nothingNew";
  return hasStopLeft(books) ? undefined : "mayNotStop";
}

export function stop(books: ModelBooks) {
  const { issuing, sender, emit } = books.context;
  const { usedStops, stoppingWitnesses } = books.controls;
  const error = stopError(books);
  if (error !== undefined) return error;
  books.set({ usedStops: usedStops | bitOf(books) });
  books.set(issuing.isGuardian() ? { stoppingGuardian: sender.id } : { stoppingWitnesses: stoppingWitnesses + bitOf(books) });
  emit.stopped({ by: sender.id });
  return "ok";
}

export function resume(books: ModelBooks) {
  const { issuing, sender, emit } = books.context;
  const { stoppingWitnesses } = books.controls;
  if (issuing.isGuardian() ? !books.isStopped : (stoppingWitnesses & bitOf(books)) === 0) return "notStopped";
  books.set(
    issuing.isGuardian() ? { stoppingGuardian: ZERO, stoppingWitnesses: 0 } : { stoppingWitnesses: stoppingWitnesses - bitOf(books) },
  );
  emit.resumed({ by: sender.id });
  return "ok";
}

export const approvalError = (books: ModelBooks, input: Input<"approve">) => (books.position < 0 ? "notWitness" : listError(books, input));
const isVenue = ({ context }: ModelBooks): boolean => context.sender.id === context.issuing.successorOf(context.parameters.feeAccount);

function listError(books: ModelBooks, input: Input<"approve">) {
  const { isUnderRepair, progress, unbacked } = books.controls;
  if (!isUnderRepair) return "noRepair";
  if (books.isStopped) return "creditsStopped";
  return input.progress !== progress || input.unbacked > books.log.deposited - unbacked ? "staleList" : undefined;
}

export function approve(books: ModelBooks, input: Input<"approve">) {
  const error = approvalError(books, input);
  if (error !== undefined) return error;
  books.tables.ballots.put({ witness: books.context.sender.id }, { ...ballotOf(books), ...input });
  return "ok";
}

export function confirm(books: ModelBooks, input: Input<"confirm">) {
  const error = isVenue(books) ? listError(books, input) : "notOwner";
  if (error !== undefined) return error;
  const textOf = (each: Input<"approve">): string => toHex(encodePayload(custody.operations.approve, each));
  if (3 * rowsOf(books.tables.ballots).filter((each) => textOf(each) === textOf(input)).length <= 2 * books.witnesses.length)
    return "wrongStep";
  books.set({ progress: input.progress + 1, isApproved: true, nextStep: input.firstStep, deficitMax: input.deficitMax });
  books.add({ unbacked: input.unbacked });
  books.context.emit.approved(input);
  return "ok";
}

export function recover(books: ModelBooks, step: Input<"recover">) {
  const { issuing, sender, emit } = books.context;
  const { action, account, id, slots } = step;
  if (!isVenue(books)) return "notOwner";
  if (!books.controls.isUnderRepair) return "noRepair";
  if (books.isStopped) return "creditsStopped";
  const lengths = action === "run" ? [64, 128, 192, 256] : [0];
  const isNext = hash(toHex(encodePayload(custody.operations.recover, step))) === books.controls.nextStep;
  if (!isNext || sender.isInCall || !lengths.includes(slots.length)) return "wrongStep";
  const owed = books.tables.credits.get({ account })?.owed ?? 0n;
  const record = books.tables.held.get({ id });
  let isHandedOver = false;
  if (action === "run" && owed > 0n) {
    const code = issuing.runAs(account, slots);
    emit.ran({ account, code });
    isHandedOver = code === 0 && step.amount > 0n;
  }
  if (action.startsWith("burn") && hasNoKey(account)) burn(books, step);
  const isDecided =
    (record?.count ?? 0) <= books.log.count || rowsOf(books.tables.undone).every((row) => row.logHash !== books.log.logHash);
  if (action === "refund" && owed > 0n && record?.account === account && isDecided && isUnpayable(books, record))
    books.refund(id, record, "repair");
  if (action === "charge" || action === "forgive" || isHandedOver) {
    const name = action === "charge" ? "charged" : "forgiven";
    const amount = name === "forgiven" && step.amount > owed ? owed : step.amount;
    books.add({ [name]: amount });
    books.setDue(account, books.due(account) + (action === "charge" ? -amount : amount));
    emit[name]({ account, amount });
  }
  collect(books, account);
  books.set({ nextStep: step.nextStep, progress: books.controls.progress + 1 });
  return "ok";
}

function burn(books: ModelBooks, step: Input<"recover">): void {
  const { issuing, parameters, emit } = books.context;
  const debit = { ...step, from: step.account, asset: parameters.asset };
  if (step.action === "burn" && !issuing.seize(debit)) return;
  const amount = step.action === "burn" ? step.amount : issuing.seizeFromFund(debit);
  books.add({ issued: -amount, burnt: amount });
  emit.covered({ by: step.account, amount });
}

export function reopen(books: ModelBooks) {
  const { held, withdrawals } = books.tables;
  const { emit } = books.context;
  const { isUnderRepair, isApproved, nextStep, deficitMax } = books.controls;
  const { count, logHash, repairs } = books.log;
  if (!isUnderRepair && held.count === 0) return "noRepair";
  if (books.isStopped) return "creditsStopped";
  if (isUnderRepair && books.hasLists && !(isApproved && nextStep === ZERO)) return "wrongStep";
  if (books.hasLists ? isUnderRepair && books.deficit > deficitMax : books.uncovered > 0n) return "deficitLeft";
  if (isUnderRepair) emit.reopened({ repair: repairs, deficit: books.deficit < 0n ? 0n : books.deficit });
  books.set({ isUnderRepair: false });
  for (const record of rowsOf(held).slice(0, 32)) {
    held.delete(record);
    withdrawals.put(record, isUnpayable(books, record) ? { ...record, count, logHash } : record);
    emit.released(record);
  }
  return "ok";
}

function isUnpayable(books: ModelBooks, { count, logHash }: WithdrawalRecord): boolean {
  const kept = keptAt(books, count);
  return count < books.controls.movedAt || count > books.log.count || (kept !== undefined && kept.entryHash !== logHash);
}

export function collect(books: ModelBooks, account: AccountId) {
  const { bank, issuing, emit, parameters } = books.context;
  const { asset } = parameters;
  const owed = -books.due(account);
  const balance = hasNoKey(account) ? 0n : bank.balanceOf({ account, asset });
  const amount = owed > balance ? balance : owed;
  if (amount <= 0n) return "nothingOwed";
  issuing.seize({ from: account, asset, amount });
  books.add({ issued: -amount });
  books.setDue(account, amount - owed);
  emit.collected({ account, amount });
  return "ok";
}

export function cover(books: ModelBooks, { amount }: Input<"cover">) {
  const { bank, emit, parameters, sender } = books.context;
  if (amount < 1n || amount >> 96n > 0n) return "badAmount";
  bank.take({ asset: parameters.asset, amount });
  books.add({ issued: -amount, burnt: amount });
  emit.covered({ by: sender.id, amount });
  return "ok";
}

export function reclaim(books: ModelBooks) {
  const { parameters, sender } = books.context;
  const { deficit } = books;
  if (sender.id !== books.context.issuing.successorOf(parameters.feeAccount)) return "notOwner";
  if (books.isClosed) return "underRepair";
  if (deficit >= 0n) return "noReserve";
  books.add({ reclaimed: -deficit });
  books.credit(sender.id, -deficit);
  return "ok";
}

export function admit(books: ModelBooks, operation: PendingOperation): boolean {
  const { issuing, sender } = books.context;
  const isPayment = (["transfer", "pend", "reserve", "closeAccount"] as const).some((name) => OPERATION_KINDS[name] === operation.kind);
  if (books.context.changes.repairsSpareModules && !isPayment) return true;
  const { isRestricted, isUnderRepair } = books.controls;
  const { name, isUrgent } = issuing.describe(operation);
  if (name === "margin.takeOver" || name === "rollups.dispute") return !isRestricted || issuing.isRunningAs || books.due(sender.id) >= 0n;
  const isExempt = isUrgent || /^(custody\.|venue\.|margin\.settleContract$)/.test(name) || operation.kind === OPERATION_KINDS.openAccount;
  if (!isRestricted || isExempt || issuing.isRunningAs || hasNoKey(sender.id)) return true;
  if (name === "guards.rescue" && books.due(idText(operation.words, operation.at)) < 0n) return false;
  if (isUnderRepair && books.deficit > 0n) return issuing.isGuardian();
  const bringsMoneyBack = operation.kind === MARKET_OPERATION_KINDS.withdraw || name === "margin.withdraw" || name === "lending.redeem";
  return bringsMoneyBack || books.due(sender.id) >= 0n;
}
