/** Which files import a file statically. Lazy imports are left out, because through the list of modules they connect nearly all files. So
 *  are imports of types, which do not run. */

import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";

/** By path: the files that import it directly. */
export type Importers = ReadonlyMap<string, readonly string[]>;

/** The formatter begins each declaration on a line of its own, so no parser is needed. */
const RELATIVE_IMPORT = /^(?:import |(?:import|export) (?!type )[^;"=(]*from )"(\.[^"]+)"/gm;

/** Reads `entries` and all that they import. Paths are relative to `root`. A deleted file keeps its importers. */
export function readImporters(root: string, entries: readonly string[]): Importers {
  const importers = new Map<string, string[]>();
  const files = new Set(entries);
  for (const file of files) {
    if (!existsSync(join(root, file))) continue;
    for (const [, specifier = ""] of readFileSync(join(root, file), "utf8").matchAll(RELATIVE_IMPORT)) {
      const imported = posix.join(posix.dirname(file), specifier);
      if (!importers.has(imported)) importers.set(imported, []);
      importers.get(imported)?.push(file);
      files.add(imported);
    }
  }
  return importers;
}

/** `paths`, then the files that import them, directly or not, the nearest first. */
export function withImporters(paths: readonly string[], importers: Importers): string[] {
  const reached = new Set(paths);
  for (const path of reached) for (const importer of importers.get(path) ?? []) reached.add(importer);
  return [...reached];
}
