/** CU27: what each account has gained between two states of the chain. It follows no transaction, so it does not matter through how many
 *  accounts and markets the money has passed. */

import { InputError } from "../../../../../types/assets/units.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { type CustodyState, custody } from "../../api.ts";
import { deficitOf, positivePartOf, smallerOf } from "../../wire/books.ts";
import { holdingsOf } from "../wind_down/holdings.ts";
import { queryIn, type ReadLedger, rowsIn } from "../wind_down/tables.ts";

/** `per` smallest units of the asset are worth `value` smallest units of custody's. */
export interface Price {
  readonly asset: number;
  readonly value: bigint;
  readonly per: bigint;
}

export interface Comparison {
  /** The state before the block of the first false entry. */
  readonly before: ReadLedger;
  /** A state under repair, with all true entries applied. */
  readonly now: ReadLedger;
  /** Other assets count as worth nothing. */
  readonly prices: readonly Price[];
  /** CU28: by entry, whose withdrawal a payment without a record was. */
  readonly payees?: ReadonlyMap<number, AccountId> | undefined;
}

export interface Gains {
  /** Below 0 for a loss. */
  readonly byAccount: ReadonlyMap<AccountId, bigint>;
  /** The sum of all gains in custody's own asset. Trades and transfers cancel out in it. What the fee account has gained in other
   *  assets is deducted, since an earlier list has collected that already. What it has covered is added, since debtors still have that. */
  readonly falseMoney: bigint;
  /** False deposits that the module still counts as true, because they were too old to undo. */
  readonly unbacked: bigint;
}

class Sums extends Map<AccountId, bigint> {
  add(account: AccountId, amount: bigint): void {
    this.set(account, (this.get(account) ?? 0n) + amount);
  }
}

export function overviewOf(ledger: ReadLedger): CustodyState {
  const state = queryIn(ledger, custody, "overview", {});
  if (state === undefined) throw new InputError("custody is not active in this state of the chain");
  return state;
}

/** What each account holds more of an asset than before. */
export function changesOf({ before, now }: Pick<Comparison, "before" | "now">, asset: number): Sums {
  const changes = new Sums(holdingsOf(now, asset));
  for (const [account, amount] of holdingsOf(before, asset)) changes.add(account, -amount);
  return changes;
}

export function gainsOf(comparison: Comparison): Gains {
  const { before, now, prices, payees } = comparison;
  const first = overviewOf(before);
  const last = overviewOf(now);
  const gains = changesOf(comparison, last.asset);
  for (const { account, amount } of claimsOf(now)) gains.add(account, amount);
  for (const { account, amount } of claimsOf(before)) gains.add(account, -amount);
  // What an account owed already was not its own.
  for (const { account, owed } of rowsIn(before, custody, "credits")) gains.add(account, owed);
  const later = rowsIn(now, custody, "entries").filter(({ entry }) => entry > first.count);
  let deposited = 0n;
  for (const { effect, subject, account, amount } of later) {
    if (effect === "deposit") gains.add(subject as AccountId, -amount);
    if (effect === "payment") gains.add(account, amount);
    if (effect === "deposit" || effect === "badAccount" || effect === "creditsFull") deposited += amount;
  }
  for (const [entry, account] of payees ?? []) {
    const payment = later.find((each) => each.entry === entry && each.effect === "unmatchedPayment");
    if (payment === undefined) throw new InputError(`entry ${entry} is no payment without a record since the earlier state`);
    gains.add(account, payment.amount);
  }
  const venueInDollars = gains.get(last.feeAccount) ?? 0n;
  const inDollars = [...gains.values()].reduce((sum, gain) => sum + gain, 0n);
  for (const { asset, value, per } of prices) {
    // It rounds down, so that no gain is overstated.
    for (const [account, change] of changesOf(comparison, asset))
      gains.add(account, (change * value - (change < 0n ? per - 1n : 0n)) / per);
  }
  const venueGain = gains.get(last.feeAccount) ?? 0n;
  const remaining = inDollars - positivePartOf(venueGain - positivePartOf(venueInDollars));
  // The books do not say who has burnt money, so the fee account's loss counts as its cover only as far as money is still due.
  const due = last.owed + positivePartOf(deficitOf(last) - last.owed);
  const covered = positivePartOf(smallerOf(smallerOf(-venueGain, last.burnt - first.burnt), due - remaining));
  const falseMoney = remaining + covered;
  gains.add(last.feeAccount, falseMoney - inDollars);
  return { byAccount: gains, falseMoney, unbacked: last.deposited - last.unbacked - (first.deposited - first.unbacked) - deposited };
}

/** What custody's own tables hold for accounts. */
const claimsOf = (ledger: ReadLedger) => [
  ...rowsIn(ledger, custody, "credits").map(({ account, waiting }) => ({ account, amount: waiting })),
  ...rowsIn(ledger, custody, "withdrawals"),
  ...rowsIn(ledger, custody, "held"),
];
