/** X233: collects the changes of positions for the node's history. Nothing here is state, counts as work, or is read by a rule. */

import type { Undoable, UndoLog } from "../../../../ledger/tables/undo_log.ts";
import type { FillKind } from "../wire/history_routes.ts";
import type { Booking, BookingJournal } from "../wire/journal.ts";
import type { Account, Position } from "./records.ts";
import { fundingOwedOf } from "./valuation.ts";

export class Journal implements BookingJournal, Undoable {
  readonly #undo: Pick<UndoLog, "saveAction">;
  #bookings: Booking[] | undefined;

  constructor(undo: Pick<UndoLog, "saveAction">) {
    this.#undo = undo;
  }

  begin(): void {
    this.#bookings = [];
  }

  take(): readonly Booking[] {
    const bookings = this.#bookings ?? [];
    this.#bookings = undefined;
    return bookings;
  }

  undo(_: number, count: number): void {
    this.#bookings?.splice(count);
  }

  /** Call it before the position changes, and `close` after that. A booking that nothing describes is the fund's side. */
  open(position: Position, lots: number, price: number): void {
    if (this.#bookings === undefined) return;
    const { account, contract, size, cost } = position;
    this.#undo.saveAction(this, 0, this.#bookings.length);
    this.#bookings.push({
      slot: account.slot,
      market: contract.market,
      kind: "fund",
      lots,
      price,
      startPosition: size,
      profit: -lots * price * contract.listing.tickValue - Math.sign(size) * cost,
      fee: 0,
      payment: 0,
      funding: fundingOwedOf(position, contract.price),
      sumWhole: position.whole,
      sumFraction: position.fraction,
    });
  }

  /** Realised profit is the change of cash plus that of the signed cost. */
  close({ size, cost }: Position): void {
    const booking = this.#bookings?.at(-1);
    if (booking !== undefined) booking.profit += Math.sign(size) * cost;
  }

  /** This and the next three amend the last bookings, so they belong in the undo scope of those. */
  describe(account: Account, kind: FillKind, fee = 0): void {
    const booking = this.#lastOf(account);
    if (booking === undefined) return;
    booking.kind = kind;
    booking.fee = fee;
  }

  /** The account's last booking closed a position that goes on in another market, with its cost (X274). */
  leaveUnrealised(account: Account): void {
    const booking = this.#lastOf(account);
    if (booking !== undefined) booking.profit = 0;
  }

  /** Equity that came with the account's last booking. */
  credit(account: Account, grains: number): void {
    const booking = this.#lastOf(account);
    if (booking !== undefined) booking.payment += grains;
  }

  /** Equity that went from this account to the other side of the trade that was just booked. */
  passOn(account: Account, grains: number): void {
    const other = this.#bookings?.at(-1);
    if (other === undefined || grains === 0) return;
    this.credit(account, -grains);
    other.payment += grains;
  }

  #lastOf({ slot }: Account): Booking | undefined {
    return this.#bookings?.findLast((booking) => booking.slot === slot);
  }
}
