/** GW3, GW19: the results of gas slots and part slots, which have no effect on the state. */

import { OPERATION_CODES as CODES } from "../../types/transactions/result_codes.ts";
import { OPERATION } from "../transactions/transaction_bytes.ts";

/** `index` is its gas, and all other fields are zero. */
export function gasSlotCode(words: Uint32Array, at: number): number {
  if (hasMoreThanHead(words, at)) return CODES.reservedField;
  return (words[at] as number) >>> 16 === 0 ? CODES.amountZero : CODES.ok;
}

/** All fields are zero. */
export const partSlotCode = (words: Uint32Array, at: number): number =>
  (words[at] as number) >>> 16 !== 0 || hasMoreThanHead(words, at) ? CODES.reservedField : CODES.ok;

function hasMoreThanHead(words: Uint32Array, at: number): boolean {
  for (let word = 1; word < OPERATION.words; word++) if (words[at + word] !== 0) return true;
  return false;
}
