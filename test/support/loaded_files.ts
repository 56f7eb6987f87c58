/** What a program may load of the project, followed from import to import. */

import { readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { PROJECT_ROOT } from "../../node/command/runtimes.ts";

/** Static and dynamic imports; those of types alone are not loaded. */
const IMPORT = /(?:^import (?!type )[^;]*?from |^export [^;]*?from |import\()"(\.[^"]+)"/gm;

export function loadedFrom(entry: string): ReadonlySet<string> {
  const loaded = new Set([join(PROJECT_ROOT, entry)]);
  for (const file of loaded) {
    for (const [, specifier = ""] of readFileSync(file, "utf8").matchAll(IMPORT)) loaded.add(join(dirname(file), specifier));
  }
  return new Set([...loaded].map((file) => relative(PROJECT_ROOT, file)));
}
