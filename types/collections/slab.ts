/** Allocates short, numerous arrays from slabs (Y3). An array of more than 64 bytes with its own buffer costs more to allocate and
 *  collect than to hash. Memory is never reused, and a retained array retains its whole slab. */

export const SLAB_BYTES = 8 * 1024;

/** Returns an allocator of zeroed arrays. Arrays with similar lifetimes should share an allocator. */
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

const allocate = createSlabs();

/** Like `slice`, which gives all but tiny copies a buffer of their own, and takes several times as long. */
export function copyToSlab(bytes: Uint8Array): Uint8Array {
  const copy = allocate(bytes.length);
  copy.set(bytes);
  return copy;
}
