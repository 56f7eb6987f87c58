/** Compares generated pages with their files, and writes them. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { PROJECT_ROOT } from "../../../command/paths.ts";

/** The text of each page, by its path in the project. */
export type Reference = ReadonlyMap<string, string>;

/** The pages whose file differs from what the code generates. */
export function findStale(reference: Reference, root = PROJECT_ROOT): string[] {
  const stored = (path: string): string => (existsSync(join(root, path)) ? readFileSync(join(root, path), "utf8") : "");
  return [...reference].flatMap(([path, text]) => (stored(path).replaceAll("\r\n", "\n") === text ? [] : [path]));
}

export function writeReference(reference: Reference, root = PROJECT_ROOT): void {
  for (const [path, text] of reference) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
}
