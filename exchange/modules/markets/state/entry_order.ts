/** X22: the order in which new orders enter the book. Larger orders come first. Ties are broken by a hash of subaccount and height, which
 *  a proposer cannot choose. So priority at a price depends on size, and not on the position in the block. */

import type { NodeList } from "../../../../ledger/tables/hash_batch.ts";
import type { RecordStore } from "../../../../ledger/tables/record_store.ts";
import { ORDER } from "./market_layout.ts";

const DIGIT_BITS = 8;
const DIGITS = 2 ** DIGIT_BITS;
const SIZE_MAX = 2 ** 32 - 1;

/** Sorts the list in place. */
export function sortInOrderOfEntry(list: NodeList, { records, height }: { readonly records: RecordStore; readonly height: number }): void {
  const { count } = list;
  if (count < 2) return;
  const slots = list.items.subarray(0, count).sort();
  const byTieBreak = sortedBy(slots, (slot) => tieBreakOf(records.get(slot, ORDER.subaccount), height));
  slots.set(sortedBy(byTieBreak, (slot) => SIZE_MAX - records.get(slot, ORDER.size)));
}

/** A stable radix sort that skips digits which all keys share. A comparison sort would cost more than all the rest of order entry. It may
 *  overwrite `given`. */
function sortedBy(given: Uint32Array, keyOf: (slot: number) => number): Uint32Array {
  const { length } = given;
  let slots = given;
  let keys = new Int32Array(length);
  let nextSlots: Uint32Array = new Uint32Array(length);
  let nextKeys = new Int32Array(length);
  let differing = 0;
  for (let index = 0; index < length; index++) {
    keys[index] = keyOf(slots[index] as number);
    differing |= (keys[index] as number) ^ (keys[0] as number);
  }
  for (let shift = 0; shift < 32; shift += DIGIT_BITS) {
    if (((differing >>> shift) & (DIGITS - 1)) === 0) continue;
    starts.fill(0);
    for (let index = 0; index < length; index++) {
      const behind = (((keys[index] as number) >>> shift) & (DIGITS - 1)) + 1;
      starts[behind] = (starts[behind] as number) + 1;
    }
    for (let digit = 1; digit < DIGITS; digit++) starts[digit] = (starts[digit] as number) + (starts[digit - 1] as number);
    for (let index = 0; index < length; index++) {
      const digit = ((keys[index] as number) >>> shift) & (DIGITS - 1);
      const to = starts[digit] as number;
      starts[digit] = to + 1;
      nextSlots[to] = slots[index] as number;
      nextKeys[to] = keys[index] as number;
    }
    [slots, keys, nextSlots, nextKeys] = [nextSlots, nextKeys, slots, keys];
  }
  return slots;
}

/** For the current pass, the next output position of each digit. */
const starts = new Uint32Array(DIGITS + 1);

/** A permutation of 32-bit numbers that differs for each height (the finalizer of MurmurHash3). */
export function tieBreakOf(subaccount: number, height: number): number {
  let mixed = subaccount ^ Math.imul(height, 0x9e3779b1);
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}
