/** SP9: makes V8 collect the whole heap less often. Before version 15 it does so for every 64 MiB of buffers, however small the heap is
 *  otherwise. The flag makes buffers count towards the heap's ordinary limit, which grows with the load. It is set from inside the
 *  process, so it holds however a node is started. */

import { constants, PerformanceObserver } from "node:perf_hooks";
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

/** V8 sets the next limit by how fast objects are made, and lets buffers grow by at most 30 %. Payloads are buffers with few objects. */
const BULK_FLAGS = ["--heap-growing-percent=100", "--external-memory-max-growing-factor=2"];
/** Three full collections within the first time are bulk load. It has ended when one follows the previous after the second. */
const BULK_MS = { begins: 3_000, ends: 10_000 } as const;

/** Returns a function that takes the time of each full collection, and gives the flags to set then. Undefined if memory is short, or the
 *  operator has chosen. */
export function createBulkGrowth(threadCount: number, surroundings: HeapSurroundings): ((atMs: number) => readonly string[]) | undefined {
  const { runtime, givenFlags, memoryBytesMax } = surroundings;
  if (runtime !== "node" || (memoryBytesMax > 0 && memoryBytesMax < MEMORY_BYTES_MIN)) return undefined;
  if (givenFlags.some((flag) => /heap.growing.percent|external.memory/.test(flag))) return undefined;
  // The factor for buffers is only a cap on that of the heap, so it can stay.
  const usual = [growthFlagFor(threadCount, surroundings) ?? "--heap-growing-percent=0"];
  let previousMs = Number.NEGATIVE_INFINITY;
  let secondLastMs = Number.NEGATIVE_INFINITY;
  let isBulk = false;
  return (atMs) => {
    const wasBulk = isBulk;
    isBulk = wasBulk ? atMs - previousMs < BULK_MS.ends : atMs - secondLastMs < BULK_MS.begins;
    secondLastMs = previousMs;
    previousMs = atMs;
    if (isBulk === wasBulk) return [];
    return isBulk ? BULK_FLAGS : usual;
  };
}

/** For a node without a ledger, whose live heap is small. It lets the heap double only under bulk load, so an idle node stays as small as
 *  it was. Call it with `tuneHeap`. */
export function growHeapUnderLoad(threadCount: number): void {
  const flagsAt = createBulkGrowth(threadCount, ownSurroundings());
  if (flagsAt === undefined) return;
  new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) {
      const { detail } = entry as { readonly detail?: { readonly kind?: number } };
      if (detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR) for (const flag of flagsAt(entry.startTime)) setFlagsFromString(flag);
    }
  }).observe({ entryTypes: ["gc"] });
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
