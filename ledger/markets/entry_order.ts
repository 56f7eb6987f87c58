/** X22: in which order new orders enter the book. The larger first; of equal ones, whose turn it is by subaccount and height: a number that nobody who orders a block can
 *  choose. So standing first at a price costs showing more than others, and no place in a block helps. */

import type { NodeList } from "../hash_batch.ts";
import { ORDER } from "./market_layout.ts";
import type { RecordStore } from "./record_store.ts";

/** Positions in a list are below this: a key has one behind its 32 bits, so that equal keys keep their order. */
const POSITIONS = 2 ** 21;
const SIZE_MAX = 2 ** 32 - 1;

/** Sorts the list in place. */
export function inOrderOfEntry(list: NodeList, { records, height }: { readonly records: RecordStore; readonly height: number }): void {
  const { count } = list;
  if (count < 2) return;
  const slots = list.items.subarray(0, count).sort();
  const byTurn = sortedBy(slots, (slot) => turnOf(records.get(slot, ORDER.subaccount), height));
  slots.set(sortedBy(byTurn, (slot) => SIZE_MAX - records.get(slot, ORDER.size)));
}

/** Numbers in typed arrays are sorted without a comparison in JavaScript, which would cost more than all the rest of entering. */
function sortedBy(slots: Uint32Array, keyOf: (slot: number) => number): Uint32Array {
  const keys = new Float64Array(slots.length);
  for (let index = 0; index < slots.length; index++) keys[index] = keyOf(slots[index] as number) * POSITIONS + index;
  keys.sort();
  const sorted = new Uint32Array(slots.length);
  for (let index = 0; index < slots.length; index++) {
    const key = keys[index] as number;
    sorted[index] = slots[key - Math.floor(key / POSITIONS) * POSITIONS] as number;
  }
  return sorted;
}

/** A one-to-one mixture of 32 bits, another one for each height (the finalizer of MurmurHash3). */
export function turnOf(subaccount: number, height: number): number {
  let mixed = subaccount ^ Math.imul(height, 0x9e3779b1);
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}
