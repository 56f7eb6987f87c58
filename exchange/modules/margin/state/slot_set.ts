/** A set of slots of subaccounts, one bit each. It lists them in ascending order, which is the order of the rules and of memory. */

/** Above every slot of a subaccount, so that a rank and a slot make one number that sorts by both. */
export const SLOTS = 2 ** 26;

export class SlotSet {
  size = 0;
  #bits = new Int32Array(32);

  has(slot: number): boolean {
    return slot >>> 5 < this.#bits.length && ((this.#bits[slot >>> 5] as number) & (1 << (slot & 31))) !== 0;
  }

  set(slot: number, isMember: boolean): void {
    if (this.has(slot) !== isMember) this.toggle(slot);
  }

  /** Adds the slot, or removes it if it is there. */
  toggle(slot: number): void {
    const at = slot >>> 5;
    if (at >= this.#bits.length) this.#bits = grown(this.#bits, new Int32Array(2 * at));
    const bit = 1 << (slot & 31);
    const word = (this.#bits[at] as number) ^ bit;
    this.#bits[at] = word;
    this.size += (word & bit) === 0 ? -1 : 1;
  }

  /** The lowest `count` slots, or all. */
  slots(count = this.size): Uint32Array {
    const slots = new Uint32Array(Math.min(count, this.size));
    for (let at = 0, found = 0; found < slots.length; at++) {
      for (let word = this.#bits[at] as number; word !== 0 && found < slots.length; word &= word - 1) {
        slots[found++] = 32 * at + 31 - Math.clz32(word & -word);
      }
    }
    return slots;
  }
}

/** Returns `larger`, which now begins with the items. */
export function grown<T extends Uint16Array | Int32Array | Float64Array>(items: T, larger: T): T {
  larger.set(items);
  return larger;
}
