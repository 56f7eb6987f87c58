/** Finds optional peer dependencies, which only some commands need. */

import { createRequire } from "node:module";
import { join } from "node:path";
import process from "node:process";
import { systemCodeOf } from "./failure.ts";

/** The package's main file, beside this package or the working directory. Undefined if it is not installed. */
export function findPeer(name: string): string | undefined {
  for (const from of [import.meta.url, join(process.cwd(), "package.json")]) {
    try {
      return createRequire(from).resolve(name);
    } catch (error) {
      if (systemCodeOf(error) !== "MODULE_NOT_FOUND") throw error;
    }
  }
  return undefined;
}
