/** Imports a file of the operator's own code: an application or a builder. */

import { statSync } from "node:fs";
import module from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { isError, messageOf } from "../../command/failure.ts";
import { moduleFile } from "../../command/module_file.ts";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../command/paths.ts";

export function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    // The caller says that there is no such file, which also covers a folder that cannot be entered.
    return false;
  }
}

const ENTRIES = new Map([
  ["sealstone/engine", "scripts/entries/engine.ts"],
  ["sealstone/sqlite", "scripts/entries/sqlite.ts"],
]);

/** `ENTRIES` resolve to those of this program, so the file needs no installed package beside it. On Deno, deno.json
 *  does the same for a checkout. */
export async function importFile(url: string): Promise<Readonly<Record<string, unknown>>> {
  if (OWN_RUNTIME === "deno") return import(url);
  const hooks = redirectEngine();
  try {
    return await import(url);
  } finally {
    hooks?.deregister();
  }
}

/** Undefined under Jest. */
export function redirectEngine(): module.ModuleHooks | undefined {
  try {
    return module.registerHooks({
      resolve(specifier, context, next) {
        const entry = ENTRIES.get(specifier);
        return next(entry === undefined ? specifier : pathToFileURL(join(PROJECT_ROOT, moduleFile(entry))).href, context);
      },
    });
  } catch {
    // Jest has a loader of its own, and refuses hooks. It finds the installed package.
    return undefined;
  }
}

export function describeLoadError(error: unknown): string {
  if (!isError(error) || error.name === "DeclarationError") return messageOf(error);
  return `it does not load:\n${describeThrown(error)}`;
}

/** What the runtime says, with the place in the user's code. The runtime's frames and ours are left out, unless they are of `ownFile`. */
export function describeThrown(error: Error, ownFile?: string): string {
  const lines = stripVTControlCharacters(error.stack ?? error.message).split("\n");
  const isForeignFrame = (line: string): boolean =>
    /^\s+at /.test(line) && (/node:|ext:|at async /.test(line) || line.includes(PROJECT_ROOT));
  return lines.filter((line) => !isForeignFrame(line) || (ownFile !== undefined && line.includes(ownFile))).join("\n");
}
