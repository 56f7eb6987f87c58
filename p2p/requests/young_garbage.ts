/** V8 collects young objects when their own space is full, and the bytes of buffers do not count towards that. Large answers leave few objects and, on their
 *  way through socket, noise and yamux, several times their size in buffers. Left alone, V8 would answer each 64 MiB of those with a collection of the whole
 *  heap, which takes fifty times as long as one of the young objects and frees no more. So that one is asked for in time. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

type Collect = (options: { readonly type: "minor" }) => void;

/** Four times as much stays below 64 MiB. Answers under way are no more than this, so they are seldom met twice, which would make them old. */
const COLLECTED_AFTER_BYTES = 8 * 1024 * 1024;

/** The result is told the size of each answer that was sent or received. */
export function createGarbageCount(collect: () => void = collectYoung): (bytes: number) => void {
  let sum = 0;
  return (bytes) => {
    sum += bytes;
    if (sum < COLLECTED_AFTER_BYTES) return;
    sum = 0;
    collect();
  };
}

let collector: Collect | undefined;

function collectYoung(): void {
  collector ??= (globalThis as { readonly gc?: Collect }).gc ?? exposedCollector();
  collector({ type: "minor" });
}

/** The flag is taken back: compiled code in the cache fits only the flags that it was made with. A runtime that ignores it collects as it likes. */
function exposedCollector(): Collect {
  setFlagsFromString("--expose-gc");
  const found = runInNewContext("globalThis.gc") as Collect | undefined;
  setFlagsFromString("--no-expose-gc");
  return found ?? (() => undefined);
}
