/** Y3: short arrays that come by the thousand are cut from slabs. An array of more than 64 bytes with memory of its own costs the allocator and the
 *  garbage collector more than hashing it does. Nothing is handed out twice; whoever keeps an array keeps its slab. */

export const SLAB_BYTES = 8 * 1024;

/** Returns a function that gives `length` zero bytes. What lives equally long should come from the same one. */
export function createSlabs(): (length: number) => Uint8Array {
  let slab: ArrayBuffer | undefined;
  let used = 0;
  return (length) => {
    if (length > SLAB_BYTES / 2) return new Uint8Array(length);
    if (slab === undefined || used + length > SLAB_BYTES) {
      slab = new ArrayBuffer(SLAB_BYTES);
      used = 0;
    }
    used += length;
    return new Uint8Array(slab, used - length, length);
  };
}
