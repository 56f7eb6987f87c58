/** MK29, MK63, MK79: what the module that issues a token's asset gets from the kernel. Only `custody` does, and an application cannot. */

import type { AccountId } from "../../types/ids.ts";
import type { PendingOperation } from "./interface.ts";

/** MK79: the callbacks `dailyLimits` of a module that limits what leaves a subaccount. */
export interface DailyLimits {
  without<Result>(run: () => Result): Result;
}

/** `fund` is the number of an insurance fund's subaccount. */
export interface FundDebit {
  readonly fund: number;
  readonly asset: number;
  readonly amount: bigint;
}

/** MK79: the callbacks `insuranceFunds`. */
export interface InsuranceFunds {
  /** Pays at most the amount, and returns what it has paid. */
  pay(to: AccountId, debit: FundDebit): bigint;
}

/** Only custody's version 2 uses these, and the two kinds of callbacks above. They are frozen with it. */
interface ClawbackAccess {
  /** MK79: `seize` from an insurance fund, as far as its equity goes. Returns what has moved. */
  seizeFromFund(debit: FundDebit): bigint;
  /** MK79: runs slots as another sender, by the rules of a call (MK30). Returns the result code. */
  runAs(sender: AccountId, slots: Uint8Array): number;
  /** Whether `runAs` is running. */
  readonly isRunningAs: boolean;
  /** `name` is "module.operation", or empty for an operation of one slot. `isUrgent`: its kind can have priority, or be free. */
  describe(operation: PendingOperation): { readonly name: string; readonly isUrgent: boolean };
}

/** `issuing` of that module's context. Nothing here counts work. */
export interface IssuingAccess extends ClawbackAccess {
  /** MK29: registers an asset whose issuer is the module's account. Returns false if the number is taken or a table is full. */
  issue(asset: { readonly asset: number; readonly decimals: number }): boolean;
  /** MK63: opens a closed account in the fee asset, pays it the amount from the module's account, and lets it pay its own deposit and
   *  rent. Returns what these cost. Undefined: nothing has happened, because the amount or a table is too small. */
  openWith(payment: { readonly to: AccountId; readonly amount: bigint }): bigint | undefined;
  /** MK79: moves the amount of the module's own asset from an account to the module's. Returns false if it cannot. */
  seize(debt: { readonly from: AccountId; readonly asset: number; readonly amount: bigint }): boolean;
  /** Whether the running operation's sender is the venue's guardian. False on a chain without a venue. */
  isGuardian(): boolean;
  /** The venue's fee account if this one has been that before, or else this one (X330). */
  successorOf(account: AccountId): AccountId;
}
