/** X18, X237: the deadline of a subaccount's dead man's switch, which is a height or a block time in one field. */

import type { RecordStore } from "../../../../ledger/tables/record_store.ts";
import { SUBACCOUNT } from "./market_layout.ts";

/** Every height is below this. From here on a double holds only even numbers, so a time is stored doubled. */
const TIME_FIRST = 2 ** 53;
export const CANCEL_TIME_END = 2 ** 52;

/** The field for a time below CANCEL_TIME_END. 0 stays 0. */
export const deadlineAt = (timeMs: number): number => (timeMs === 0 ? 0 : TIME_FIRST + 2 * timeMs);

/** Each is 0 unless the switch is of its kind. */
export const heightIn = (deadline: number): number => (deadline < TIME_FIRST ? deadline : 0);
export const timeIn = (deadline: number): number => (deadline < TIME_FIRST ? 0 : (deadline - TIME_FIRST) / 2);

export const deadlineOf = (subaccounts: RecordStore, slot: number): number => subaccounts.getInteger(slot, SUBACCOUNT.cancelAfter);

export function isSwitchDue(deadline: number, { height, timeMs }: { readonly height: number; readonly timeMs: number }): boolean {
  return deadline !== 0 && (deadline < TIME_FIRST ? deadline < height : timeIn(deadline) <= timeMs);
}
