/** Long operations (MK1): an operation of a module, spread over one or more 64-byte slots of a transaction.
 *
 *  Head:         kind 128, flags, module id, operation number, payload length (2 bytes), 50 bytes of payload, 8 zero bytes.
 *  Continuation: kind 129, flags, 2 zero bytes, 52 bytes of payload, 8 zero bytes. */

import { assert } from "../assert.ts";
import { toHex } from "../bytes.ts";
import type { AccountId } from "../ids.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../limits.ts";
import { OPERATION_BYTES, OPERATION_FLAG_LINKED, type Operation, operationToSsz, operationType } from "../transactions/transaction.ts";

export const LONG_KINDS = { head: 128, continuation: 129 } as const;

/** Byte offsets in a slot. */
export const SLOT = { kind: 0, flags: 1, module: 2, operation: 3, length: 4, headPayload: 6, payload: 4, payloadEnd: 56 } as const;

const HEAD_BYTES = SLOT.payloadEnd - SLOT.headPayload;
const CONTINUATION_BYTES = SLOT.payloadEnd - SLOT.payload;
export const LONG_PAYLOAD_BYTES_MAX = HEAD_BYTES + (TRANSACTION_OPERATIONS_MAX - 1) * CONTINUATION_BYTES;

/** Where the fields of an `Operation` lie that carry payload. Reading them in place is several times as fast as the codec. */
const FIELDS = { asset: 4, account: 8, amount: 40 } as const;
const scratch = /* @__PURE__ */ new Uint8Array(OPERATION_BYTES);
const scratchView = /* @__PURE__ */ new DataView(scratch.buffer);

export interface LongOperation {
  readonly module: number;
  /** The position of the operation in the module's declaration. */
  readonly operation: number;
  readonly payload: Uint8Array;
}

/** The slots that make up one operation of a transaction. */
export interface OperationRun {
  readonly first: number;
  readonly count: number;
  /** Undefined for an operation of any other kind, and for a malformed run. */
  readonly long: LongOperation | undefined;
}

export const isLongKind = (kind: number): boolean => kind === LONG_KINDS.head || kind === LONG_KINDS.continuation;

/** How many slots a payload of this length takes. Fees and limits count slots. */
export const slotCountOf = (payloadBytes: number): number => 1 + Math.ceil(Math.max(0, payloadBytes - HEAD_BYTES) / CONTINUATION_BYTES);

/** The slots of one operation. To link it to the next operation, set the linked flag of the last slot. */
export function encodeLongOperation({ module, operation, payload }: LongOperation): Operation[] {
  assert(module >>> 0 === module && module <= 255, "a module id is one byte");
  assert(operation >>> 0 === operation && operation <= 255, "an operation number is one byte");
  assert(payload.length <= LONG_PAYLOAD_BYTES_MAX, "a payload fits one transaction");
  const slots: Operation[] = [];
  for (let taken = 0; taken < payload.length || slots.length === 0;) {
    const isHead = slots.length === 0;
    const from = isHead ? SLOT.headPayload : SLOT.payload;
    for (let at = from; at < SLOT.payloadEnd; at++) scratch[at] = payload[taken++] ?? 0;
    if (isHead) scratchView.setUint16(SLOT.length, payload.length, true);
    slots.push({
      kind: isHead ? LONG_KINDS.head : LONG_KINDS.continuation,
      flags: 0,
      index: isHead ? module + 256 * operation : 0,
      asset: scratchView.getUint32(FIELDS.asset, true),
      account: toHex<AccountId>(scratch.subarray(FIELDS.account, FIELDS.amount)),
      amount: scratchView.getBigUint64(FIELDS.amount, true) | (scratchView.getBigUint64(FIELDS.amount + 8, true) << 64n),
      reference: 0,
    });
  }
  return slots;
}

/** MK2: groups the slots of a transaction into operations. A run is a slot of a long kind and all continuations right behind it. */
export function operationRunsOf(slots: readonly Operation[]): OperationRun[] {
  const runs: OperationRun[] = [];
  for (let first = 0; first < slots.length;) {
    const isLong = isLongKind((slots[first] as Operation).kind);
    let count = 1;
    while (isLong && slots[first + count]?.kind === LONG_KINDS.continuation) count++;
    runs.push({ first, count, long: isLong ? decodeLongOperation(slots.slice(first, first + count)) : undefined });
    first += count;
  }
  return runs;
}

/** The inverse of `encodeLongOperation`. Undefined if the slots are not exactly one well-formed run. */
export function decodeLongOperation(slots: readonly Operation[]): LongOperation | undefined {
  if (slots.length === 0) return undefined;
  const bytes = new Uint8Array(slots.length * OPERATION_BYTES);
  for (const [index, slot] of slots.entries()) bytes.set(operationType.serialize(operationToSsz(slot)), index * OPERATION_BYTES);
  if (hasReservedFlag(bytes, 0, slots.length)) return undefined;
  const payload = new Uint8Array(bytes.length);
  const length = gatherPayload(bytes, 0, slots.length, payload);
  if (length < 0) return undefined;
  return { module: bytes[SLOT.module] as number, operation: bytes[SLOT.operation] as number, payload: payload.slice(0, length) };
}

/** Does one of the `count` slots from byte `at` have a flag other than the linked flag? */
export function hasReservedFlag(slots: Uint8Array, at: number, count: number): boolean {
  for (let index = 0; index < count; index++) {
    if (((slots[at + index * OPERATION_BYTES + SLOT.flags] as number) & ~OPERATION_FLAG_LINKED) !== 0) return true;
  }
  return false;
}

/** MK2: copies the payload of the `count` slots from byte `at` to the start of `target`, and returns its length. Returns -1 if the run is
 *  malformed: it has no head, has too few or too many slots, or has a byte that should be zero and is not. Allocates nothing. */
export function gatherPayload(slots: Uint8Array, at: number, count: number, target: Uint8Array): number {
  const length = (slots[at + SLOT.length] as number) | ((slots[at + SLOT.length + 1] as number) << 8);
  if (slots[at] !== LONG_KINDS.head || slotCountOf(length) !== count) return -1;
  let taken = 0;
  for (let index = 0, slot = at; index < count; index++, slot += OPERATION_BYTES) {
    if (index > 0 && (slots[slot] !== LONG_KINDS.continuation || slots[slot + 2] !== 0 || slots[slot + 3] !== 0)) return -1;
    let byte = slot + (index === 0 ? SLOT.headPayload : SLOT.payload);
    while (byte < slot + SLOT.payloadEnd && taken < length) target[taken++] = slots[byte++] as number;
    while (byte < slot + OPERATION_BYTES) if (slots[byte++] !== 0) return -1;
  }
  return length;
}
