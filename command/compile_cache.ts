/** SP22: Node's compile cache, for all threads of a node. Deno has a cache of its own. */

import module from "node:module";
import { join } from "node:path";
import process from "node:process";
import { setTimeout } from "node:timers";
import { CACHE, OWN_RUNTIME } from "./paths.ts";

export const COMPILE_CACHE = join(CACHE, "compile");

/** Call it before the code is imported. It does nothing if the operator has chosen a folder or no cache, or the folder is read-only. */
export function useCompileCache(): void {
  if (OWN_RUNTIME !== "node") return;
  const { status } = module.enableCompileCache(COMPILE_CACHE);
  // A thread takes its cache from the environment only.
  if (status === module.constants.compileCacheStatus.ENABLED) process.env.NODE_COMPILE_CACHE = COMPILE_CACHE;
}

/** A function is cached only if it has run, and a file's cache is written once. By then a node has linked and made its first blocks. */
export const WARM_MS = 5_000;

/** Saves the cache of a node that has just started, as soon as it is warm, and then calls `onSaved`. */
export function saveCompileCacheWhenWarm(onSaved?: () => void): void {
  setTimeout(() => {
    saveCompileCache();
    onSaved?.();
  }, WARM_MS).unref();
}

/** Writes what this thread has compiled. Node does so only at an orderly exit, which the start after a crash has not had. */
export function saveCompileCache(): void {
  if (OWN_RUNTIME === "node") module.flushCompileCache();
}
