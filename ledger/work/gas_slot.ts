/** GW3: the result of a gas slot, which has no effect of its own. */

import { OPERATION_CODES as CODES } from "../../types/transactions/result_codes.ts";
import { OPERATION } from "../transactions/transaction_bytes.ts";

/** `index` is its gas, and all other fields are zero. */
export function gasSlotCode(words: Uint32Array, at: number): number {
  for (let word = 1; word < OPERATION.words; word++) if (words[at + word] !== 0) return CODES.reservedField;
  return (words[at] as number) >>> 16 === 0 ? CODES.amountZero : CODES.ok;
}
