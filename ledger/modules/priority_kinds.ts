/** MK20, FE6: whether slots hold only operations that can have priority. It reads no state, so execution can depend on it. */

import { LONG_KINDS, SLOT } from "../../types/modules/long_operation.ts";
import { PRIORITY_SLOTS_MAX } from "../../types/transactions/priority.ts";
import { OPERATION_BYTES } from "../../types/transactions/transaction.ts";
import { OPERATIONS_AT } from "../transactions/transaction_bytes.ts";
import type { Dispatch } from "./dispatch.ts";
import type { ModuleRuntime } from "./runtime.ts";

/** For the slots from byte `start` up to `end`. An ordinary transaction leaves at its first slot. */
export function hasPriorityKinds(
  bytes: Uint8Array,
  start: number,
  end: number,
  { runtime, dispatch }: { readonly runtime: Pick<ModuleRuntime, "instanceOf">; readonly dispatch: Dispatch },
): boolean {
  for (let at = start; at < end; at += OPERATION_BYTES) {
    const kind = bytes[at + SLOT.kind] as number;
    if (kind === LONG_KINDS.head) {
      const instance = runtime.instanceOf(bytes[at + SLOT.module] ?? 0);
      if (instance?.operations[bytes[at + SLOT.operation] ?? 0]?.urgent === undefined) return false;
    } else if (kind !== LONG_KINDS.continuation && dispatch.operations[kind]?.urgent?.kinds.includes(kind) !== true) return false;
    // Linked operations can each have an effect alone and none together.
    if (bytes[at + SLOT.flags] !== 0) return false;
  }
  return end - start <= PRIORITY_SLOTS_MAX * OPERATION_BYTES;
}

const longKindOf = (module: number, operation: number): number => (1 << 16) | (module << 8) | operation;

/** W7: the kinds as data, for a thread that has no ledger. */
export function listPriorityKinds({ instances }: Pick<ModuleRuntime, "instances">, dispatch: Dispatch): readonly number[] {
  const kinds: number[] = [];
  for (let kind = 0; kind < 256; kind++) if (dispatch.operations[kind]?.urgent?.kinds.includes(kind) === true) kinds.push(kind);
  for (const { operations, stored } of instances)
    for (let number = 0; number < operations.length; number++)
      if (operations[number]?.urgent !== undefined) kinds.push(longKindOf(stored.api.id, number));
  return kinds;
}

/** Whether the first operation of an open transaction is of one of these kinds. */
export function beginsWithKind(bytes: Uint8Array, kinds: readonly number[]): boolean {
  const byteAt = (offset: number): number => bytes[OPERATIONS_AT + offset] ?? 0;
  const kind = byteAt(SLOT.kind);
  return kinds.includes(kind === LONG_KINDS.head ? longKindOf(byteAt(SLOT.module), byteAt(SLOT.operation)) : kind);
}
