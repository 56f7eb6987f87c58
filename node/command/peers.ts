/** Finds optional peer dependencies, which only some commands need. */

import { createRequire } from "node:module";
import { resolve } from "node:path";
import process from "node:process";
import { systemCodeOf } from "./failure.ts";

/** The package's main file, beside this package, the working directory or one of `folders`. Undefined if it is not installed. */
export function findPeer(name: string, folders: readonly string[] = []): string | undefined {
  for (const from of [import.meta.url, ...[process.cwd(), ...folders].map((folder) => resolve(folder, "package.json"))]) {
    try {
      return createRequire(from).resolve(name);
    } catch (error) {
      if (systemCodeOf(error) !== "MODULE_NOT_FOUND") throw error;
    }
  }
  return undefined;
}
