/** VM18: fits the memory that a compiler has laid out into the 16 pages of a call, by leaving out the lowest pages of its stack. */

import { refuse } from "./binary.ts";
import { MEMORY_BYTES, VM_LIMITS } from "./limits.ts";
import type { Definitions } from "./module_reader.ts";

export interface MemoryLayout {
  /** Address a of the original is address a − shift of the call's memory. */
  readonly shift: number;
  /** What `memory.size` returns at first, and at most. Both count the pages that are left out. */
  readonly pages: number;
  readonly pagesMax: number;
}

interface Original extends Pick<Definitions, "data" | "globals"> {
  readonly memory: { readonly min: number; readonly max: number };
}

const PAGE_BYTES = MEMORY_BYTES / VM_LIMITS.memoryPages;
const STACK_BYTES_KEPT = 4 * PAGE_BYTES;

/** Throws a Refusal if the static data does not fit. */
export function memoryLayoutOf({ memory: { min, max }, data, globals }: Original): MemoryLayout {
  // The linker makes the stack pointer the first global. A stack that comes first grows down from below the data.
  const stackEnd = data.reduce((least, { offset }) => Math.min(least, offset), Number(globals[0]?.value ?? min * PAGE_BYTES));
  const leftOut = min <= VM_LIMITS.memoryPages ? 0 : Math.max(0, Math.floor((stackEnd - STACK_BYTES_KEPT) / PAGE_BYTES));
  if (min - leftOut > VM_LIMITS.memoryPages) {
    const needed = `the stack and the static data take ${((min - leftOut) * PAGE_BYTES) / 1_024} KiB, and a call has ${MEMORY_BYTES / 1_024}`;
    refuse(`${needed}; make static arrays smaller, or the stack, as with RUSTFLAGS="-C link-arg=-zstack-size=65536"`);
  }
  return { shift: leftOut * PAGE_BYTES, pages: min, pagesMax: Math.max(min, Math.min(max, leftOut + VM_LIMITS.memoryPages)) };
}
