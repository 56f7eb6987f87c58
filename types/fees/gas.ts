/** FE13: the gas of operations, from their bytes and the chain's weights. */

import { LONG_KINDS, SLOT } from "../modules/long_operation.ts";
import { OPERATION_BYTES } from "../transactions/transaction.ts";

/** The gas of one kind of operation. `module` and `operation` are 0 unless it is a long one. */
export interface OperationWeight {
  readonly kind: number;
  readonly module: number;
  readonly operation: number;
  readonly gas: number;
}

/** Gas by the kind of a slot, or by module and number of a long operation. */
export type Weights = ReadonlyMap<number, number>;

const keyOf = (kind: number, module: number, operation: number): number =>
  kind === LONG_KINDS.head ? kind | (module << 8) | (operation << 16) : kind;

export const weightsOf = (list: readonly OperationWeight[]): Weights =>
  new Map(list.map(({ kind, module, operation, gas }) => [keyOf(kind, module, operation), gas]));

/** The gas of the slots from byte `start` up to `end`. An operation has its weight or 1 for each slot, whichever is more. */
export function gasOfSlots(bytes: Uint8Array, start: number, end: number, weights: Weights): number {
  if (weights.size === 0) return (end - start) / OPERATION_BYTES;
  let gas = 0;
  for (let at = start; at < end; ) {
    const kind = bytes[at + SLOT.kind] as number;
    const weight = weights.get(keyOf(kind, bytes[at + SLOT.module] as number, bytes[at + SLOT.operation] as number)) ?? 1;
    let slots = 1;
    for (at += OPERATION_BYTES; kind === LONG_KINDS.head && at < end && bytes[at] === LONG_KINDS.continuation; at += OPERATION_BYTES)
      slots++;
    gas += Math.max(slots, weight);
  }
  return gas;
}
