/** What a plan does. CU5 the first one needs an asset without supply. CU12 a new list voids all votes and signatures. CU13 a repair takes
 *  the log back. CU20 the module follows the funds to a successor contract. An error that is thrown here drops the plan, and is its
 *  reason. */

import { rowsOf } from "../../../../ledger/modules/funds.ts";
import { bytesEqual } from "../../../../types/bytes.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";
import type { AppliedEntry } from "../api.ts";
import { firstLogHashOf, nextLogHashOf } from "../crypto/hashes.ts";
import { renewFalseRecords } from "../earlier/version_1.ts";
import { hasJournal, readsSecondContract } from "../versions.ts";
import { type LogHead, moveIdOf } from "../wire/log.ts";
import { addressOf, ENTRIES_KEPT, NOBODY } from "../wire/terms.ts";
import { type Books, booksOf, type CustodyContext, isBounded, needsRepair, store } from "./context.ts";
import { undoEntry } from "./entries.ts";
import { appliedAt } from "./journal.ts";

const NO_SUMS = { deposited: 0n, paid: 0n, issued: 0n, waiting: 0n, owed: 0n, unpaid: 0n, unmatched: 0n };

export function activate(context: CustodyContext): void {
  const { tables, parameters } = context;
  const before = tables.terms.get({});
  if (before === undefined) start(context);
  const { asset, decimals, evmChainId, contract, witnesses } = before ?? parameters;
  if (asset !== parameters.asset || decimals !== parameters.decimals) throw new TypeError("the asset and its decimals cannot change");
  const isMove = !bytesEqual(contract, parameters.contract);
  if (evmChainId !== parameters.evmChainId || (isMove && !readsSecondContract(context.api.version)))
    throw new TypeError("the contract and its chain cannot change, since that contract holds the money");
  const books = booksOf(context);
  if (parameters.repair > books.repairs + 1) throw new TypeError(`the next repair has the number ${books.repairs + 1}`);
  if (parameters.repair === 0 && books.isRestricted)
    throw new TypeError(`"repair" must stay ${books.repairs} until that repair has ended and its debts are repaid`);
  const isRepair = parameters.repair > books.repairs;
  if (isRepair) repair(context, books, { isMove });
  if (isMove || books.count < books.movedAt) move(context, books);
  if (isMove || isRepair || !bytesEqual(witnesses, parameters.witnesses)) beginRound(context, books);
  store(context, { ...books, token: parameters.token, withdrawalFeeMax: parameters.withdrawalFeeMax });
  tables.terms.put({}, parameters);
}

/** CU105: a list of version 2 may be half applied, and version 3 could not finish it. */
export function migrate(context: CustodyContext): void {
  const books = booksOf(context);
  if (isBounded(context) && needsRepair(context, books)) throw new TypeError("custody is under repair; reopen it before the raise");
  store(context, books);
}

/** Nothing that the witnesses have said so far counts any more. */
function beginRound({ tables }: CustodyContext, books: Books): void {
  books.round++;
  for (const { witness } of rowsOf(tables.votes)) tables.votes.delete({ witness });
  for (const { witness } of rowsOf(tables.ballots)) tables.ballots.delete({ witness });
  books.quotedFee = 0n;
  books.stoppingGuardian = NOBODY;
  books.stoppingWitnesses = 0;
  books.usedStops = 0;
  books.progress++;
  books.isApproved = false;
  books.nextStep = ZERO_HASH;
}

function start(context: CustodyContext): void {
  const { tables, bank, issuing, parameters } = context;
  const { asset, decimals } = parameters;
  issuing.issue({ asset, decimals });
  if (bank.issuerOf(asset) !== bank.account) throw new TypeError(`asset ${asset} has another issuer; name a number that is free`);
  if (bank.open({ asset }).decimals !== decimals) throw new TypeError(`asset ${asset} must have the token's ${decimals} decimals`);
  if (bank.supplyOf(asset) !== 0n) throw new TypeError(`nothing backs the balances of asset ${asset}; drop them, and deposit instead`);
  tables.log.put({}, { count: 0, logHash: emptyHashOf(context), round: 1, repairs: 0, lastWithdrawal: 0, ...NO_SUMS, alarms: 0 });
}

const emptyHashOf = ({ parameters: { evmChainId, contract } }: CustodyContext): string =>
  firstLogHashOf({ evmChainId, contract: addressOf(contract) });

function repair(context: CustodyContext, books: Books, { isMove }: { readonly isMove: boolean }): void {
  const { tables, parameters, emit } = context;
  const head = { count: parameters.repairCount, logHash: parameters.repairHash };
  if (head.count > books.count) throw new TypeError(`a repair takes the log back, and it has only ${books.count} entries`);
  // Stolen keys can repeat the move's entry just before its plan runs, so a repair may go back to the true one.
  if (head.count < books.movedAt && (isMove || moveEntryAt(context, head.count) === undefined))
    throw new TypeError(`a repair cannot undo the move to this contract, at entry ${books.movedAt}`);
  const known = knownHashAt(context, books, head.count);
  if (known === undefined && isBounded(context))
    throw new TypeError(`entry ${head.count} is no longer kept, so a repair cannot undo all later ones; wind the venue down`);
  if (known !== undefined && known !== head.logHash)
    throw new TypeError(`the log has another hash at ${head.count}; name the last count at which it agrees with the contract`);
  if (!hasJournal(context.api.version)) renewFalseRecords(tables, head);
  else {
    noteUndone(context, books, head);
    hold(context, books, head);
  }
  for (let entry = books.count; entry > Math.max(head.count, books.count - ENTRIES_KEPT); entry--) undoEntry(context, books, entry, head);
  emit.repaired({ repair: parameters.repair, ...head, undone: books.count - head.count });
  Object.assign(books, head, { repairs: parameters.repair });
}

/** CU103: version 3 knows a hash only if it also keeps all later entries. */
function knownHashAt(context: CustodyContext, books: Books, count: number): string | undefined {
  if (isBounded(context) && count === books.count) return books.logHash;
  if (isBounded(context) && appliedAt(context, count + 1) === undefined) return undefined;
  return count === 0 ? emptyHashOf(context) : appliedAt(context, count)?.entryHash;
}

/** CU25: keeps the hash before each entry that is undone. A second plan during a repair adds to those of the first. */
function noteUndone(context: CustodyContext, books: Books, head: LogHead): void {
  const { undone } = context.tables;
  if (!books.isUnderRepair && context.tables.held.count === 0) for (const row of rowsOf(undone)) undone.delete(row);
  const note = (before: LogHead) => undone.put({ logHash: before.logHash }, { height: sinceHeightAt(context, books, before) });
  if (head.count < books.count) note(head);
  for (let entry = books.count - 1; entry > head.count; entry--) {
    const applied = appliedAt(context, entry);
    if (applied === undefined) return;
    note({ count: entry, logHash: applied.entryHash });
  }
}

/** CU23: the first block that has built on this state of the log. A second plan never names a later one than the first. */
function sinceHeightAt(context: CustodyContext, books: Books, { count, logHash }: LogHead): number {
  const height = count === books.count ? context.block.height : (appliedAt(context, count + 1)?.height ?? 0);
  if (!books.isUnderRepair) return height;
  return Math.min(height, books.sinceHeight, context.tables.undone.get({ logHash })?.height ?? height);
}

/** CU23: holds the records that were made after the last true entry, and notes since when money may be false. */
function hold(context: CustodyContext, books: Books, head: LogHead): void {
  const { tables, chainId } = context;
  for (const { id, ...record } of rowsOf(tables.withdrawals)) {
    if (record.count <= head.count) continue;
    tables.withdrawals.delete({ id });
    tables.voids.delete({ id });
    tables.held.put({ id }, record);
  }
  books.sinceHeight = books.chainId === chainId ? sinceHeightAt(context, books, head) : 1;
  books.chainId = chainId;
  books.isUnderRepair = true;
}

/** That entry, if it has moved the funds to the contract that the plan names. */
function moveEntryAt(context: CustodyContext, entry: number): AppliedEntry | undefined {
  const applied = appliedAt(context, entry);
  if (applied?.subject !== moveIdOf(addressOf(context.parameters.contract))) return undefined;
  const isPaidMove = applied.effect === "unmatchedPayment" && (!isBounded(context) || isOfFirstContract(context, entry, applied));
  return applied.effect === "move" || isPaidMove ? applied : undefined;
}

/** CU107: only the hash shows that this payment has logged no recipient. Before the first entry there was no deposit to steal. */
function isOfFirstContract(context: CustodyContext, entry: number, { subject, entryAmount: amount, entryHash }: AppliedEntry): boolean {
  const before = appliedAt(context, entry - 1)?.entryHash;
  return entry === 1 || (before !== undefined && nextLogHashOf(before, { kind: "payment", subject, amount }) === entryHash);
}

function move(context: CustodyContext, books: Books): void {
  const { tables, parameters, emit } = context;
  const head = { count: books.count, logHash: books.logHash };
  const last = moveEntryAt(context, books.count);
  if (last === undefined)
    throw new TypeError("the contract and its chain cannot change, unless the log's last entry has moved the funds to that contract");
  // The first contract moves its funds by a payment. Stolen keys could forge that, so it is an alarm until this plan.
  if (last.effect === "unmatchedPayment") {
    books.paid -= last.entryAmount;
    books.unmatched -= last.entryAmount;
    books.alarms--;
    tables.journal.put({ entry: books.count }, { ...last, effect: "move" });
  }
  for (const { id, ...record } of rowsOf(tables.withdrawals)) tables.withdrawals.put({ id }, { ...record, ...head });
  books.movedAt = books.count;
  books.canVoid = true;
  emit.moved({ contract: parameters.contract, ...head });
}
