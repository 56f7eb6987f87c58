/** What a program may load of the project, followed from import to import. */

import { readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { PROJECT_ROOT } from "../../node/command/runtimes.ts";

/** Static and dynamic imports. Imports of types are not loaded. Nor are the `sim` and `testnet` parts of the module list: only code
 *  in `simulator/` and `testnet/` calls them. */
const IMPORT = /(?:^import (?!type )[^;]*?from |^export [^;]*?from |(?<!\b(?:sim|testnet): \(\) => )import\()"(\.[^"]+)"/gm;

export function loadedFrom(entry: string): ReadonlySet<string> {
  const loaded = new Set([join(PROJECT_ROOT, entry)]);
  for (const file of loaded) {
    for (const [, specifier = ""] of readFileSync(file, "utf8").matchAll(IMPORT)) loaded.add(join(dirname(file), specifier));
  }
  return new Set([...loaded].map((file) => relative(PROJECT_ROOT, file)));
}
