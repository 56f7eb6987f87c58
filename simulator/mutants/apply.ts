/** Plants one bug at module load time, by editing its file's text between the disk and the compiler. Files are never modified, and nothing
 *  changes unless `applyMutant` is called (PB3). Modules that are already loaded keep their text, so it must be called first.
 *
 *  Node compiles the TypeScript that a hook returns. Deno treats it as JavaScript, so there the types are stripped first, in place. Line
 *  numbers stay correct on both. */

import { readFileSync } from "node:fs";
import { registerHooks, stripTypeScriptTypes } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { filesOf, type Mutant, mutate } from "./mutant.ts";

export { MUTANT_VARIABLE } from "../mutant_variable.ts";

/** As soon as a hook is registered, Deno 2.9 compiles native addons as JavaScript. This is JavaScript that loads the addon. */
const LOAD_ADDON = { format: "commonjs", shortCircuit: true, source: "process.dlopen(module, __filename);" } as const;

/** The mutated text of each file of the planted bug, and the files that nothing has loaded yet, by URL. */
const sources = new Map<string, string>();
const waiting = new Map<string, string>();
let notify: ((file: string) => void) | undefined;

export interface AppliedMutant {
  /** The mutant's files that no module has imported yet; empty once the bug is in force. */
  readonly notLoaded: readonly string[];
}

/** Throws MutantDoesNotFit at once, before anything is loaded, when the table does not fit the sources. */
export function applyMutant(mutant: Mutant, onLoaded?: (file: string) => void): AppliedMutant {
  notify = onLoaded;
  for (const file of filesOf(mutant)) {
    const path = join(PROJECT_ROOT, file);
    const url = pathToFileURL(path).href;
    sources.set(url, mutate(readFileSync(path, "utf8"), mutant, file));
    waiting.set(url, file);
  }
  registerHooks({
    load(url, context, nextLoad) {
      if (OWN_RUNTIME === "deno" && url.endsWith(".node")) return LOAD_ADDON;
      const source = sources.get(url);
      if (source === undefined) return nextLoad(url, context);
      noteLoaded(url);
      if (OWN_RUNTIME === "deno") return { format: "module", shortCircuit: true, source: stripTypeScriptTypes(source) };
      return { format: "module-typescript", shortCircuit: true, source };
    },
  });
  return {
    get notLoaded() {
      return [...waiting.values()];
    },
  };
}

/** The text of a project's file, with the planted bug if it edits that file. Tests use it for sources that are compiled, not imported. */
export function readPlanted(file: string): string {
  const path = join(PROJECT_ROOT, file);
  const url = pathToFileURL(path).href;
  noteLoaded(url);
  return sources.get(url) ?? readFileSync(path, "utf8");
}

function noteLoaded(url: string): void {
  const file = waiting.get(url);
  waiting.delete(url);
  if (file !== undefined) notify?.(file);
}
