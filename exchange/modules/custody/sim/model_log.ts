/** The model of reports, of the entries that they apply, and of the plans that undo them. */

import { rowsOf } from "../../../../ledger/modules/funds.ts";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { AppliedEntry, WithdrawalRecord } from "../api.ts";
import { chunksOf, hash, type Input, type ModelBooks, type Sums, word, ZERO } from "./model_books.ts";

type Effect = AppliedEntry["effect"];

const KEPT = 65_536;
const NONE = { number: 0, account: ZERO, to: new Uint8Array(0), amount: 0n, count: 0, logHash: ZERO, timeMs: 0 };
const ALARMS: readonly Effect[] = ["amountOutOfRange", "badAccount", "unmatchedPayment", "forgedPayment"];

export function activate(books: ModelBooks): void {
  const { parameters, issuing } = books.context;
  const { terms, log, votes, ballots } = books.tables;
  const before = terms.get({}) ?? parameters;
  if (terms.count === 0) {
    issuing.issue(parameters);
    const sums = { deposited: 0n, paid: 0n, issued: 0n, waiting: 0n, owed: 0n, unpaid: 0n, unmatched: 0n };
    const logHash = hash(word(parameters.evmChainId) + toHex(parameters.contract));
    log.put({}, { count: 0, logHash, round: 1, repairs: 0, lastWithdrawal: 0, alarms: 0, ...sums });
  }
  const isRepair = parameters.repair === books.log.repairs + 1;
  const isMove = toHex(before.contract) !== toHex(parameters.contract);
  if (isRepair) repair(books);
  if (isMove || (isRepair && parameters.repairCount < books.controls.movedAt)) move(books);
  if (isRepair || isMove || toHex(before.witnesses) !== toHex(parameters.witnesses)) {
    books.set({ round: books.log.round + 1, progress: books.controls.progress + 1, isApproved: false, nextStep: ZERO });
    books.set({ quotedFee: 0n, stoppingGuardian: ZERO, stoppingWitnesses: 0, usedStops: 0 });
    for (const key of rowsOf(votes)) votes.delete(key);
    for (const key of rowsOf(ballots)) ballots.delete(key);
  }
  books.set({ token: parameters.token, withdrawalFeeMax: parameters.withdrawalFeeMax });
  terms.put({}, parameters);
}

export function report(books: ModelBooks, input: Input<"report">) {
  const error = reportError(books, input);
  if (error !== undefined) return error;
  const { votes, withdrawals } = books.tables;
  const { id: witness } = books.context.sender;
  const { count } = books.log;
  const fresh = hashed(input).filter(({ entry }) => entry > count);
  const highest = Math.max(votes.get({ witness })?.highest ?? 0, count + fresh.length);
  votes.put({ witness }, { count, highest, hashes: fromHex(fresh.map(({ logHash }) => logHash).join("")) });
  const all = rowsOf(votes).flatMap(({ hashes }) => chunksOf(hashes, 32));
  const agreed = fresh.filter(({ logHash }) => 3 * all.filter((each) => each === logHash).length > 2 * books.witnesses.length);
  const last = agreed.at(-1);
  for (const [id, height] of books.madeAt) {
    const record = height === books.context.block.height ? withdrawals.get({ id }) : undefined;
    if (record !== undefined && last !== undefined) withdrawals.put({ id }, { ...record, count: last.entry, logHash: last.logHash });
  }
  for (const each of agreed) apply(books, each);
  return "ok";
}

export function freeReport(books: ModelBooks, input: Input<"report">): number | undefined {
  const last = input.count + input.entries.length / 65;
  const highest = books.tables.votes.get({ witness: books.context.sender.id })?.highest ?? 0;
  return reportError(books, input) === undefined && last > highest ? 2 * last : undefined;
}

export function keptAt({ tables }: ModelBooks, entry: number): AppliedEntry | undefined {
  const old = tables.entries.get({ entry });
  return (
    tables.journal.get({ entry }) ??
    (old && { ...old, entryAmount: old.amount, entryHash: old.logHash, height: 0, appliedAtMs: 0, count: entry })
  );
}

function hashed({ count, logHash: first, entries }: Input<"report">) {
  let logHash = first;
  return chunksOf(entries, 65).map((hex, index) => {
    logHash = hash(logHash + hex);
    return { entry: count + index + 1, hex, logHash };
  });
}

function reportError(books: ModelBooks, input: Input<"report">) {
  if (books.position < 0) return "notWitness";
  const all = hashed(input);
  const last = all.at(-1);
  const pattern = books.isFirstVersion ? /^0[12].{128}$/ : /^0[1-8].{128}$/;
  if (last === undefined || all.some(({ hex }) => !pattern.test(hex))) return "badEntries";
  if (books.isStopped) return "creditsStopped";
  const { count, logHash } = books.log;
  if (input.count > count) return "reportAhead";
  if (last.entry <= count) return "nothingNew";
  if ((all.find(({ entry }) => entry === count) ?? input).logHash !== logHash) return "logMismatch";
  const displaced = last.entry > KEPT ? books.tables.journal.get({ entry: last.entry - KEPT }) : undefined;
  if (displaced !== undefined && books.context.block.timeMs - displaced.appliedAtMs < 900_000) return "reportEarly";
  const own = chunksOf(books.tables.votes.get({ witness: books.context.sender.id })?.hashes ?? new Uint8Array(0), 32);
  return own.includes(last.logHash) ? "nothingNew" : undefined;
}

function interpret(books: ModelBooks, hex: string): { effect: Effect; amount: bigint; record?: WithdrawalRecord } {
  const kind = Number(hex[1]);
  const id = hex.slice(2, 66);
  const amount = BigInt(`0x${hex.slice(kind > 2 ? 106 : 66)}`);
  if (amount >> 96n > 0n) return { effect: "amountOutOfRange", amount: 0n };
  if (kind === 1 || kind === 3) return { effect: id === ZERO || id === books.context.bank.account ? "badAccount" : "deposit", amount };
  if (kind > 5) return { effect: kind === 6 ? "cover" : kind === 7 ? "none" : "move", amount };
  const record = books.tables.withdrawals.get({ id }) ?? books.tables.held.get({ id });
  if (record === undefined) return { effect: kind === 5 ? "none" : "unmatchedPayment", amount };
  if (kind === 5) return { effect: "void", amount, record };
  if (record.amount === amount && (kind === 2 || hex.slice(66, 106) === toHex(record.to))) return { effect: "payment", amount, record };
  return books.isFirstVersion ? { effect: "unmatchedPayment", amount } : { effect: "forgedPayment", amount, record };
}

function sumsOf(effect: Effect, amount: bigint): Sums {
  if (effect === "deposit" || effect === "badAccount") return { deposited: amount };
  if (effect === "cover") return { covered: amount };
  return /payment/i.test(effect) ? { paid: amount, unmatched: effect === "payment" ? 0n : amount } : {};
}

function apply(books: ModelBooks, { entry, hex, logHash }: ReturnType<typeof hashed>[number]): void {
  const { emit, block } = books.context;
  const { entries, journal } = books.tables;
  const subject = hex.slice(2, 66) as AccountId;
  const { effect, amount, record = NONE } = interpret(books, hex);
  books.set({ count: entry, logHash, canVoid: Number(hex[1]) > 2, alarms: books.log.alarms + Number(ALARMS.includes(effect)) });
  books.add(sumsOf(effect, amount));
  const returned = books.isFirstVersion ? undefined : books.tables.undone.get({ logHash });
  if (returned !== undefined && books.controls.isUnderRepair && books.controls.sinceHeight > 1) books.set({ sinceHeight: returned.height });
  if (effect === "deposit" || effect === "badAccount") {
    const from = fromHex(Number(hex[1]) > 2 ? hex.slice(66, 106) : "");
    deposit(books, { entry, account: subject, amount, from, isCredited: effect === "deposit" });
  } else if (effect === "payment") {
    books.endRecord(subject, record);
    emit.paid({ account: record.account, id: subject, entry, amount });
  } else if (effect === "cover") emit.covered({ by: ZERO, amount });
  else if (record !== NONE) books.refund(subject, record, effect === "void" ? "voided" : "forged");
  if (entry > KEPT) forget(books, entry - KEPT);
  if (!books.isFirstVersion)
    journal.put(
      { entry },
      { ...record, effect, subject, entryAmount: amount, entryHash: logHash, height: block.height, appliedAtMs: block.timeMs },
    );
  if (effect === "void" || effect === "cover" || effect === "move" || effect === "none") return;
  const listed = effect === "forgedPayment" ? "unmatchedPayment" : effect;
  if (listed !== "deposit" && listed !== "payment") emit.alarm({ entry, reason: listed, subject, amount });
  entries.put({ entry }, { ...record, effect: listed, subject, amount, logHash });
}

interface Deposit {
  readonly entry: number;
  readonly account: AccountId;
  readonly amount: bigint;
  readonly from: Uint8Array;
  readonly isCredited: boolean;
}

const least = (...amounts: bigint[]): bigint => amounts.toSorted((left, right) => Number(left - right))[0] as bigint;

function deposit(books: ModelBooks, { entry, account, amount, from, isCredited }: Deposit): void {
  const { emit, block, parameters } = books.context;
  const { unmatched } = books.log;
  const mayWithhold = books.isBounded && unmatched > 0n;
  const repaid = isCredited ? least(books.tables.credits.get({ account })?.owed ?? 0n, amount) : 0n;
  const missing = mayWithhold ? least(unmatched, books.uncovered - repaid) : 0n;
  const withheld = missing > parameters.withdrawalMax ? least(amount - repaid, missing - parameters.withdrawalMax) : 0n;
  if (isCredited) emit.deposited({ account, entry, amount, repaid });
  if (withheld > 0n) {
    books.add({ burnt: withheld });
    books.setWithheld(entry, { account, amount: withheld, from, timeMs: block.timeMs });
    emit.withheld({ account, entry, amount: withheld });
  }
  if (isCredited) books.credit(account, amount - withheld);
}

function forget({ tables }: ModelBooks, entry: number): void {
  for (const table of [tables.entries, tables.journal]) if (table.has({ entry })) table.delete({ entry });
}

function repair(books: ModelBooks): void {
  const { parameters, emit, block, chainId } = books.context;
  const { withdrawals, held, voids, undone } = books.tables;
  const head = { count: parameters.repairCount, logHash: parameters.repairHash };
  const { controls, log } = books;
  const latestFor = (logHash: string): number =>
    controls.isUnderRepair ? Math.min(controls.sinceHeight, undone.get({ logHash })?.height ?? block.height) : block.height;
  function setAside(id: string, record: WithdrawalRecord): void {
    if (books.isFirstVersion) withdrawals.put({ id }, { ...record, ...head });
    else {
      for (const table of [withdrawals, voids]) table.delete({ id });
      held.put({ id }, record);
    }
  }
  if (!books.isFirstVersion) {
    for (const row of controls.isUnderRepair || held.count > 0 ? [] : rowsOf(undone)) undone.delete(row);
    for (let at = 0; at < log.count - head.count; at++) {
      const count = at === 0 ? head.count : log.count - at;
      const logHash = at === 0 ? head.logHash : (keptAt(books, count) as AppliedEntry).entryHash;
      undone.put({ logHash }, { height: Math.min(latestFor(logHash), (keptAt(books, count + 1) as AppliedEntry).height) });
    }
  }
  for (const record of rowsOf(withdrawals)) if (record.count > head.count) setAside(record.id, record);
  let sinceHeight = latestFor(head.logHash);
  for (let entry = log.count; entry > head.count; entry--) {
    const kept = keptAt(books, entry) as AppliedEntry;
    const { effect, subject, entryAmount, account, amount } = kept;
    if (entry === head.count + 1) sinceHeight = Math.min(sinceHeight, kept.height);
    forget(books, entry);
    books.add(sumsOf(effect, entryAmount), -1n);
    books.set({ alarms: books.log.alarms - Number(ALARMS.includes(effect)) });
    const withheld = books.setWithheld(entry);
    if (withheld > 0n) books.add({ burnt: -withheld });
    if (effect === "deposit") books.setDue(subject as AccountId, books.due(subject as AccountId) + withheld - entryAmount);
    if (kept.number === 0) continue;
    if (effect !== "payment") books.setDue(account, books.due(account) - amount);
    setAside(subject, kept);
    books.add({ unpaid: amount });
  }
  emit.repaired({ repair: parameters.repair, ...head, undone: log.count - head.count });
  books.set({ ...head, repairs: parameters.repair, isUnderRepair: true, isRestricted: books.hasLists });
  books.set({ chainId, sinceHeight: controls.chainId === chainId ? sinceHeight : 1 });
}

function move(books: ModelBooks): void {
  const { withdrawals, journal } = books.tables;
  const { count, logHash, alarms } = books.log;
  const last = keptAt(books, count) as AppliedEntry;
  books.add(sumsOf(last.effect, last.entryAmount), -1n);
  books.set({ movedAt: count, canVoid: true, alarms: alarms - Number(last.effect !== "move") });
  journal.put({ entry: count }, { ...last, effect: "move" });
  for (const record of rowsOf(withdrawals)) withdrawals.put(record, { ...record, count, logHash });
  books.context.emit.moved({ contract: books.context.parameters.contract, count, logHash });
}
