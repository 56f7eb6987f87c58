/** X233: what the module tells its node part about the changes of positions in a block. No root covers it. */

import type { FillKind } from "./history_routes.ts";

/** One change of a position, or with 0 lots a settlement of its funding. Money is in scaled base units. */
export interface Booking {
  /** Of the subaccount in the markets. */
  readonly slot: number;
  readonly market: number;
  /** Every fill in the book is a "trade" here. The id of its order says more. */
  kind: FillKind;
  /** Negative for a sale. */
  readonly lots: number;
  readonly price: number;
  readonly startPosition: number;
  profit: number;
  fee: number;
  payment: number;
  /** What the position paid since its last booking, when the contract's funding sum was `sumWhole` + `sumFraction` / 2^32. */
  readonly funding: number;
  readonly sumWhole: number;
  readonly sumFraction: number;
}

export interface BookingJournal {
  /** Starts to collect. Without this call the module notes nothing. */
  begin(): void;
  /** Returns the bookings since `begin` that no rollback has taken back, in order, and stops collecting. */
  take(): readonly Booking[];
}
