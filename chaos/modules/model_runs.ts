/** Runs of slots in the kernel's model (MK1, MK2). The model reads a payload, writes the slots that it should have, and compares the two. */

import { bytesEqual, concatBytes, fromHex } from "../../types/bytes.ts";
import type { Operation } from "../../types/transactions/transaction.ts";

export const HEAD = 128;
export const CONTINUATION = 129;
/** Of each slot, bytes 4 to 55. The first two of a head are the length. */
const BODY_BYTES = 52;

export const isLongSlot = ({ kind }: Operation): boolean => kind === HEAD || kind === CONTINUATION;

/** Groups the slots of a transaction into operations. */
export function splitRuns(slots: readonly Operation[]): Operation[][] {
  const runs: Operation[][] = [];
  for (const slot of slots) {
    const last = runs.at(-1);
    if (slot.kind === CONTINUATION && last?.some(isLongSlot) === true) last.push(slot);
    else runs.push([slot]);
  }
  return runs;
}

/** Undefined if the run is malformed. */
export function readRun(
  run: readonly Operation[],
): { readonly module: number; readonly operation: number; readonly payload: Uint8Array } | undefined {
  const [head, ...rest] = run;
  if (head?.kind !== HEAD || rest.some(({ index }) => index !== 0) || run.some(({ reference }) => reference !== 0)) return undefined;
  const body = concatBytes(run.map((slot) => slotBytes(slot).subarray(4, 4 + BODY_BYTES)));
  const end = 2 + new DataView(body.buffer, body.byteOffset).getUint16(0, true);
  const expected = new Uint8Array(Math.ceil(end / BODY_BYTES) * BODY_BYTES);
  expected.set(body.subarray(0, end));
  return bytesEqual(body, expected) ? { module: head.index % 256, operation: head.index >> 8, payload: body.slice(2, end) } : undefined;
}

export function slotBytes({ kind, flags, index, asset, account, amount, reference }: Operation): Uint8Array {
  const bytes = new Uint8Array(64);
  const view = new DataView(bytes.buffer);
  bytes.set([kind, flags]);
  view.setUint16(2, index, true);
  view.setUint32(4, asset, true);
  bytes.set(fromHex(account), 8);
  view.setBigUint64(40, BigInt.asUintN(64, amount), true);
  view.setBigUint64(48, amount >> 64n, true);
  view.setBigUint64(56, BigInt(reference), true);
  return bytes;
}
