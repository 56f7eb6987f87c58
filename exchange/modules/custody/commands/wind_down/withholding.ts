/** CU120: in a wind-down, deposits replace forged payments beyond one daily limit, by the module's own functions. */

import type { Holder } from "../../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { type CustodyState, custody } from "../../api.ts";
import { boundsLosses } from "../../versions.ts";
import { missingOf, smallerOf, withheldOf } from "../../wire/books.ts";
import { moveIdOf } from "../../wire/log.ts";
import { addressOf, type EvmAddress } from "../../wire/terms.ts";
import { Amounts } from "./amounts.ts";
import { recycledDepositsOf } from "./recycled_deposits.ts";
import { journalIn, queryIn, type ReadLedger, rowsIn } from "./tables.ts";

export interface Deposit {
  readonly entry: number;
  readonly account: AccountId;
  readonly amount: bigint;
  /** Its sender, where that is known. */
  readonly from: EvmAddress | undefined;
}

export interface ContractFacts {
  /** The contracts to which the funds may have moved since the module's. */
  readonly successors?: readonly string[] | undefined;
  /** It counts if it is below the module's `withdrawalMax`, which a stolen plan can raise. */
  readonly dailyLimit?: bigint | undefined;
}

/** Follows the books through the entries that the chain has not applied. */
export class Withholding {
  /** Each with the amount that gets no claim, oldest first. The module's own are among them. */
  readonly withheld: Deposit[];
  /** What is deducted from each account's claims. */
  readonly debts = new Amounts();
  /** CU121: set if this state's claims would pay a thief more than two limits. `height` is the block of the first forged payment. */
  readonly unbounded: { readonly height: number | undefined } | undefined;
  /** Undefined in version 1, whose books do not show what the venue has covered. */
  readonly #books: { -readonly [Name in keyof CustodyState]: CustodyState[Name] } | undefined;
  readonly #funds = new Amounts();
  /** The part of `debts` that the accounts cannot pay. It is missing like a forged payment. */
  readonly #lacking = new Amounts();

  /** `funds` is what each account has in the ledger. */
  constructor(ledger: ReadLedger, funds: readonly Holder[], { successors = [], dailyLimit }: ContractFacts) {
    for (const { account, amount } of funds) this.#funds.add(account, amount);
    for (const { account, owed } of rowsIn(ledger, custody, "credits")) {
      this.debts.add(account, owed);
      this.#funds.take(account, owed);
    }
    this.withheld = rowsIn(ledger, custody, "withheld").map(({ entry, account, amount, from }) => {
      return { entry, account, amount, from: from.length === 0 ? undefined : addressOf(from) };
    });
    const state = rowsIn(ledger, custody, "controls").length === 0 ? undefined : queryIn(ledger, custody, "overview", {});
    if (state === undefined) return;
    const limit = smallerOf(state.withdrawalMax, dailyLimit ?? state.withdrawalMax);
    const books = { ...state, withdrawalMax: limit };
    this.#books = books;
    // CU20: the first contract's move counts as a forged payment until its plan, which a dead chain never runs.
    const moveIds = state.canVoid ? [] : successors.map(moveIdOf);
    const { moves = [], others = [] } = Object.groupBy(journalIn(ledger), ({ effect, subject }) =>
      effect === "unmatchedPayment" && moveIds.includes(subject) ? "moves" : "others",
    );
    for (const { entryAmount } of moves) books.unmatched -= entryAmount;
    const withheld = new Map(this.withheld.map(({ entry, amount }) => [entry, amount]));
    const credited = others.map((row) => ({ ...row, entryAmount: row.entryAmount - (withheld.get(row.entry) ?? 0n) }));
    const { deposits, height } = recycledDepositsOf(credited, { missing: missingOf(books), limit });
    // In version 3 such a deposit may be one that the venue has reimbursed, so nothing is deducted.
    for (const deposit of boundsLosses(state.version) ? [] : deposits) {
      this.#withhold(deposit);
      this.charge(deposit.account, deposit.amount);
    }
    const staysCredited = boundsLosses(state.version) ? deposits.length > 0 : this.#lacking.size > 0;
    if (missingOf(books) > 2n * limit && (staysCredited || height === undefined)) this.unbounded = { height };
  }

  /** Returns the part of the deposit that gets a claim. */
  deposit(deposit: Deposit): bigint {
    const books = this.#books;
    const amount = books === undefined ? 0n : withheldOf(deposit.amount, { missing: missingOf(books), limit: books.withdrawalMax });
    if (amount > 0n) this.#withhold({ ...deposit, amount });
    this.credit(deposit.account, deposit.amount - amount);
    return deposit.amount - amount;
  }

  /** The account's claims rise by this amount. */
  credit(account: AccountId, amount: bigint): void {
    const repaid = this.#lacking.take(account, amount);
    this.#book("burnt", repaid);
    this.#funds.add(account, amount - repaid);
  }

  /** The account's claims fall by this amount. */
  charge(account: AccountId, amount: bigint): void {
    this.debts.add(account, amount);
    const lacking = amount - this.#funds.take(account, amount);
    this.#lacking.add(account, lacking);
    this.lose(lacking);
  }

  /** The contract has paid this amount, and no claim falls for it. */
  lose(amount: bigint): void {
    this.#book("unmatched", amount);
  }

  cover(amount: bigint): void {
    this.#book("covered", amount);
  }

  #withhold(deposit: Deposit): void {
    this.withheld.push(deposit);
    this.#book("burnt", deposit.amount);
  }

  #book(sum: "unmatched" | "covered" | "burnt", amount: bigint): void {
    if (this.#books !== undefined) this.#books[sum] += amount;
  }
}
