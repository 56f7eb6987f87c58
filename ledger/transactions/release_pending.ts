/** The end of a pending transfer that is not posted (L8). */

import { assert } from "../../types/assert.ts";
import { PENDINGS_TABLE } from "../bank/row_deposits.ts";
import type { LedgerState } from "../ledger_state.ts";
import { PENDING } from "../tables/record_layout.ts";
import { recordOffset } from "../tables/record_table.ts";

/** Ends a pending transfer without moving anything: voided by its payee, or expired (L8). */
export function releasePending(state: LedgerState, slot: number, endState: number): void {
  const { accounts, pendings } = state;
  const amount = pendings.table.words(slot);
  const payer = pendings.field(slot, PENDING.payerSlot);
  const payee = pendings.field(slot, PENDING.payeeSlot);
  const isReleased = accounts.release(payer, payee, amount, recordOffset(slot) + PENDING.amount);
  assert(isReleased, "L8: what is pending was reserved on both sides");
  pendings.resolve(slot, endState, undefined);
  state.deposits.release(PENDINGS_TABLE, slot - 1);
}
