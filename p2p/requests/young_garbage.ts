/** Triggers minor garbage collections during large transfers. V8 collects the young generation when its space is full, and buffer bytes
 *  do not count towards that. Large responses create few objects but several times their size in buffers, on their way through socket,
 *  noise and yamux. Left alone, V8 would run a full collection for every 64 MiB of them, which takes fifty times as long as a minor one
 *  and frees no more. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { isMainThread } from "node:worker_threads";

type Collect = (options: { readonly type: "minor" }) => void;

/** Four times this stays below 64 MiB. Responses in flight are no larger, so they seldom survive two collections, which would promote
 *  them to the old generation. */
const COLLECTED_AFTER_BYTES = 8 * 1024 * 1024;

/** Call the returned function with the size of each response sent or received. */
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

/** The flag is reset afterwards, because cached compiled code is valid only for the flags it was made with. A runtime that ignores the
 *  flag collects on its own schedule. */
function exposedCollector(): Collect {
  // Flags hold for the whole process, and on another thread that process is the user's (EN1).
  if (!isMainThread) return () => undefined;
  setFlagsFromString("--expose-gc");
  const found = runInNewContext("globalThis.gc") as Collect | undefined;
  setFlagsFromString("--no-expose-gc");
  return found ?? (() => undefined);
}
