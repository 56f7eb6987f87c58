/** CU72: the claims of a wind-down, from a ledger and the entries that it has not applied. They do not depend on the contract's balance,
 *  which anybody can raise, so everybody gets the same root. */

import type { ExecutionResult } from "../../../../../types/application.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { custody } from "../../api.ts";
import type { ClaimLeaf } from "../../crypto/claim_tree.ts";
import { isMoveTo, type LogEntry, ZERO_ADDRESS } from "../../wire/log.ts";
import { addressOf, type EvmAddress } from "../../wire/terms.ts";
import { Amounts, sumOf } from "./amounts.ts";
import { holdingsOf } from "./holdings.ts";
import { signingKeysOf } from "./key_claims.ts";
import { type KeylessRecipients, keylessClaimsOf } from "./keyless.ts";
import { type ReadLedger, rowsIn } from "./tables.ts";
import { type ContractFacts, Withholding } from "./withholding.ts";

export interface Withdrawn {
  readonly id: string;
  readonly account: AccountId;
  readonly to: Uint8Array;
  readonly amount: bigint;
}

export interface ClaimSources extends ContractFacts, KeylessRecipients {
  /** The contract's entries after the module's count. */
  readonly entries: readonly LogEntry[];
  /** Withdrawals in blocks after the ledger's height. Their money is still in its accounts. */
  readonly laterWithdrawals: readonly Withdrawn[];
  /** CU140: the address of what has a key and no address. It is asked only if there is such a claim. */
  keyClaims(): EvmAddress;
  /** The contract, its predecessors, and the token. */
  readonly unpayable: readonly string[];
}

/** `to` counts only if the account has no exit address. */
interface Part {
  readonly account: AccountId;
  readonly amount: bigint;
  readonly to?: EvmAddress | undefined;
}

/** `unexplained` is the sum of later payments that match no withdrawal, and `uncollected` what accounts owe beyond all that they have.
 *  `withheld` and `unbounded` are those of `Withholding`. `entrusted` and the error are those of `keylessClaimsOf`. */
export function computeClaims(ledger: ReadLedger, sources: ClaimSources) {
  const own = ownFundsOf(ledger, sources.asset);
  const books = new Withholding(ledger, own, sources);
  const { parts, unexplained } = applyLaterEntries(ledger, books, sources);
  const { debts, withheld, unbounded } = books;
  const exits = new Map(rowsIn(ledger, custody, "exits").map(({ account, address }) => [account, addressOf(address)]));
  const isPayable = (to: EvmAddress | undefined): boolean => to !== undefined && to !== ZERO_ADDRESS && !sources.unpayable.includes(to);
  const keyOf = signingKeysOf(ledger);
  const keyless = new Amounts();
  const leaves: ClaimLeaf[] = [];
  for (const { account, amount: gross, to: fallback } of [...own, ...parts]) {
    const amount = gross - debts.take(account, gross);
    const to = [exits.get(account), fallback].find(isPayable);
    const key = to === undefined && amount > 0n ? keyOf(account) : undefined;
    if (to !== undefined) leaves.push({ account, to, amount });
    else if (key === undefined) keyless.add(account, amount);
    else leaves.push({ account: key, to: sources.keyClaims(), amount, ...(key !== account && { signsFor: account }) });
  }
  const { leaves: others, entrusted } = keylessClaimsOf(ledger, keyless, sources);
  return { leaves: [...leaves, ...others], entrusted, unexplained, uncollected: sumOf(debts.holders), withheld, unbounded };
}

/** What each account has in the ledger, with its waiting credits. */
export function ownFundsOf(ledger: ReadLedger, asset: number): readonly Part[] {
  const own: Part[] = Array.from(holdingsOf(ledger, asset), ([account, amount]) => ({ account, amount }));
  for (const { account, waiting } of rowsIn(ledger, custody, "credits")) own.push({ account, amount: waiting });
  return own;
}

export function withdrawalsIn({ moduleEvents = [] }: ExecutionResult): readonly Withdrawn[] {
  const { withdrawn } = custody.events;
  return moduleEvents.flatMap(({ module, event, payload }) =>
    module === custody.id && event === withdrawn.number ? (withdrawn.decode(payload, 0) ?? []) : [],
  );
}

function applyLaterEntries(ledger: ReadLedger, books: Withholding, { entries, laterWithdrawals, successors = [] }: ClaimSources) {
  const byId = (records: readonly Withdrawn[]) => new Map(records.map((record) => [record.id, record]));
  const held = byId(rowsIn(ledger, custody, "held"));
  const open = byId([...rowsIn(ledger, custody, "withdrawals"), ...held.values()]);
  const later = byId(laterWithdrawals);
  const parts: Part[] = [];
  const count = rowsIn(ledger, custody, "log")[0]?.count ?? 0;
  let unexplained = 0n;
  for (const [at, entry] of entries.entries()) {
    const { kind, subject, amount, address } = entry;
    if (kind === "cover") books.cover(amount);
    if (kind === "deposit") {
      const account = subject as AccountId;
      parts.push({ account, amount: books.deposit({ entry: count + at + 1, account, amount, from: address }), to: address });
    }
    if ((kind !== "payment" && kind !== "void") || successors.some((contract) => isMoveTo(entry, contract))) continue;
    const record = open.get(subject) ?? later.get(subject);
    // The first contract logs no recipient.
    const isPaid = kind === "payment" && record?.amount === amount && (address === undefined || address === addressOf(record.to));
    if (!isPaid) {
      unexplained += amount;
      books.lose(amount);
    }
    if (record === undefined) continue;
    const isBurnt = open.delete(subject);
    later.delete(subject);
    if (isBurnt && !isPaid) {
      parts.push({ account: record.account, amount: record.amount });
      books.credit(record.account, record.amount);
    }
    if (!isBurnt && isPaid) books.charge(record.account, amount);
  }
  // A thief may have made the withdrawal that its account has cancelled.
  const cancelled = new Set(rowsIn(ledger, custody, "voids").flatMap(({ id, isCancelled }) => (isCancelled ? id : [])));
  for (const { id, account, amount, to } of open.values())
    parts.push({ account, amount, to: held.has(id) || cancelled.has(id) ? undefined : addressOf(to) });
  return { parts, unexplained };
}
