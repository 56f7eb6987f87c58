/** MK25: the steps of a transaction in which a privileged module takes part. */

import type { TransactionReader } from "../transactions/transaction_reader.ts";

/** `tenancy` of a privileged module's handlers. The kernel calls it outside any handler, so it can use no table. */
export interface Tenancy {
  /** CS1: what `openAccount` costs beside its deposit. */
  readonly openingRent: bigint;
  /** RW4: the longest life of a pending transfer, which keeps its two accounts from eviction. */
  readonly pendingLifeMsMax: number;
  /** Takes `openingRent` from the payer for the new account. Returns a result code. */
  payOpening(slot: number, payer: number): number;
  /** Before and after the operations of a transaction. */
  begin(): void;
  end(reader: TransactionReader): void;
  /** CS5: the size of a transaction that `isOwnRevival` may accept. */
  readonly revivalSlots: number;
  /** Whether the open transaction does nothing but revive its sender's account in the fee asset. */
  isOwnRevival(reader: TransactionReader): boolean;
}
