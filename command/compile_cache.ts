/** SP22: Node's compile cache, for all threads of a node. Deno has a cache of its own. */

import module from "node:module";
import { join } from "node:path";
import process from "node:process";
import { CACHE, OWN_RUNTIME } from "./paths.ts";

export const COMPILE_CACHE = join(CACHE, "compile");

/** Call it before the code is imported. It does nothing if the operator has chosen a folder or no cache, or the folder is read-only. */
export function useCompileCache(): void {
  if (OWN_RUNTIME !== "node") return;
  const { status } = module.enableCompileCache(COMPILE_CACHE);
  // A thread takes its cache from the environment only.
  if (status === module.constants.compileCacheStatus.ENABLED) process.env.NODE_COMPILE_CACHE = COMPILE_CACHE;
}

/** Writes what this thread has compiled. Node does so only at an orderly exit, which the start after a crash has not had. */
export function saveCompileCache(): void {
  if (OWN_RUNTIME === "node") module.flushCompileCache();
}
