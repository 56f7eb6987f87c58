/** What a program may load of the project, followed from import to import. */

import { readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { PROJECT_ROOT } from "../../command/runtimes.ts";

/** Static and dynamic imports. Imports of types are not loaded. Nor are the `sim`, `testnet` and `chaos` parts of the module list:
 *  only code in `simulator/` and `testnet/` calls them. */
const IMPORT = /(?:^import (?!type )[^;]*?from |^export [^;]*?from |(?<!\b(?:sim|testnet|chaos): \(\) => )import\()"(\.[^"]+)"/gm;

const STATIC_IMPORT = /(?:^import (?!type )[^;]*?from |^export (?!type )[^;]*?from )"(\.[^"]+)"/gm;

export const loadedFrom = (entry: string): ReadonlySet<string> => follow([entry], IMPORT);

/** What these files load before any of their functions is called. */
export const alwaysLoadedFrom = (entries: readonly string[]): ReadonlySet<string> => follow(entries, STATIC_IMPORT);

function follow(entries: readonly string[], imports: RegExp): ReadonlySet<string> {
  const loaded = new Set(entries.map((entry) => join(PROJECT_ROOT, entry)));
  for (const file of loaded) {
    for (const [, specifier = ""] of readFileSync(file, "utf8").matchAll(imports)) loaded.add(join(dirname(file), specifier));
  }
  return new Set([...loaded].map((file) => relative(PROJECT_ROOT, file)));
}
