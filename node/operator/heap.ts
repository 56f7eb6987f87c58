/** SP9: makes V8 collect the whole heap less often. Before version 15 it does so for every 64 MiB of buffers, however small the heap is
 *  otherwise. The flag makes buffers count towards the heap's ordinary limit, which grows with the load. It is set from inside the
 *  process, so it holds however a node is started. */

import process from "node:process";
import { setFlagsFromString } from "node:v8";
import { OWN_RUNTIME, type RuntimeName } from "../../command/paths.ts";

export interface HeapSurroundings {
  readonly runtime: RuntimeName;
  readonly v8Version: string;
  /** The runtime's own flags, as in `process.execArgv`. */
  readonly givenFlags: readonly string[];
  /** The limit of the container or service; 0 if there is none. */
  readonly memoryBytesMax: number;
}

const FLAG = "external-memory-accounted-in-global-limit";
/** From this version on it is V8's default. */
const V8_MAJOR_DEFAULT = 15;
/** The flag leaves about 100 MB more garbage under load, which a smaller limit may not have to spare. */
const MEMORY_BYTES_MIN = 2 ** 30;

/** Undefined if V8 needs no flag, memory is short, or the operator has given the flag or its negation. */
export function heapFlagFor({ runtime, v8Version, givenFlags, memoryBytesMax }: HeapSurroundings): string | undefined {
  if (runtime !== "node" || Number.parseInt(v8Version, 10) >= V8_MAJOR_DEFAULT) return undefined;
  if (memoryBytesMax > 0 && memoryBytesMax < MEMORY_BYTES_MIN) return undefined;
  return givenFlags.some((flag) => flag.replaceAll("_", "-").includes(FLAG)) ? undefined : `--${FLAG}`;
}

/** V8 lets a heap grow to four times what is alive, and each thread has a heap. Undefined without threads, or if the operator has chosen. */
export function growthFlagFor(
  threadCount: number,
  { runtime, givenFlags }: Pick<HeapSurroundings, "runtime" | "givenFlags">,
): string | undefined {
  if (runtime !== "node" || threadCount === 0 || givenFlags.some((flag) => /heap.growing.percent/.test(flag))) return undefined;
  return "--heap-growing-percent=50";
}

/** V8 sets the next limit by how fast objects are made, and lets buffers grow by at most 30 %. Payloads are buffers with few objects, so it
 *  would keep marking the whole heap. Empty if memory is short, or the operator has chosen. */
export function bulkFlagsFor(threadCount: number, { runtime, givenFlags, memoryBytesMax }: HeapSurroundings): readonly string[] {
  if (runtime !== "node" || (memoryBytesMax > 0 && memoryBytesMax < MEMORY_BYTES_MIN)) return [];
  if (givenFlags.some((flag) => /heap.growing.percent|external.memory/.test(flag))) return [];
  const factor = threadCount === 0 ? 3 : 2;
  return [`--heap-growing-percent=${100 * (factor - 1)}`, `--external-memory-max-growing-factor=${factor}`];
}

/** For a node without a ledger, whose live heap is small. Call it after `limitHeapGrowth`. */
export function growHeapUnderLoad(threadCount: number): void {
  for (const flag of bulkFlagsFor(threadCount, ownSurroundings())) setFlagsFromString(flag);
}

/** Call it with `tuneHeap`. */
export function limitHeapGrowth(threadCount: number): void {
  const flag = growthFlagFor(threadCount, { runtime: OWN_RUNTIME, givenFlags: process.execArgv });
  if (flag !== undefined) setFlagsFromString(flag);
}

/** Returns the flag that it set. Call it after the code is loaded, since cached code is valid only for the flags it was compiled with. */
export function tuneHeap(): string | undefined {
  const flag = heapFlagFor(ownSurroundings());
  if (flag !== undefined) setFlagsFromString(flag);
  return flag;
}

function ownSurroundings(): HeapSurroundings {
  return {
    runtime: OWN_RUNTIME,
    v8Version: process.versions.v8,
    givenFlags: process.execArgv,
    memoryBytesMax: process.constrainedMemory?.() ?? 0,
  };
}
