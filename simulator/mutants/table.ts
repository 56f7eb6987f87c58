/** All planted bugs, read from the patch files. No code of the product is loaded, so a bug can be looked up before it is planted. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { MODULE_FOLDERS } from "../../command/mirror.ts";
import { PROJECT_ROOT } from "../../command/runtimes.ts";
import type { Mutant } from "./mutant.ts";
import { parsePatch } from "./patch.ts";

/** The planted bugs of engine, ledger and client, followed by those of the modules. */
export function readMutants(): readonly Mutant[] {
  const modules = MODULE_FOLDERS.flatMap((folder) =>
    namesIn(folder).flatMap((name) => (name.includes(".") ? [] : [`${folder}/${name}/sim`])),
  );
  const folders = ["simulator/mutants/patches", ...modules];
  return folders
    .flatMap((folder) => namesIn(folder).map((name) => `${folder}/${name}`))
    .filter((path) => path.endsWith(".patch"))
    .flatMap((path) => parsePatch(readFileSync(join(PROJECT_ROOT, path), "utf8"), path));
}

export function findMutant(name: string): Mutant | undefined {
  return readMutants().find((mutant) => mutant.name === name);
}

function namesIn(folder: string): readonly string[] {
  const path = join(PROJECT_ROOT, folder);
  return existsSync(path) ? readdirSync(path).sort() : [];
}
