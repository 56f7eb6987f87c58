/** Amounts of one asset by account, none of them below 0. */

import type { Holder } from "../../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../../types/ids.ts";

export const sumOf = (items: readonly { readonly amount: bigint }[]): bigint => items.reduce((sum, { amount }) => sum + amount, 0n);

export class Amounts extends Map<AccountId, bigint> {
  get holders(): readonly Holder[] {
    return Array.from(this, ([account, amount]) => ({ account, amount }));
  }

  add(account: AccountId, amount: bigint): void {
    if (amount > 0n) this.set(account, (this.get(account) ?? 0n) + amount);
  }

  /** Takes as much of `wanted` as the account has, and returns that. */
  take(account: AccountId, wanted: bigint): bigint {
    const held = this.get(account) ?? 0n;
    if (held > wanted) this.set(account, held - wanted);
    else this.delete(account);
    return held > wanted ? wanted : held;
  }

  /** Passes a module's money to its owners. If it has too little, they share that in proportion, rounded down. */
  distribute(from: AccountId, owners: readonly Holder[]): void {
    const owed = sumOf(owners);
    const held = this.get(from) ?? 0n;
    for (const { account, amount } of owners) this.add(account, this.take(from, owed > held ? (amount * held) / owed : amount));
  }
}
