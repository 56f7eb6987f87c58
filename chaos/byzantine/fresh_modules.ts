/** EF5 Evaluates a user's file anew, with the files that it imports by relative paths. Packages are evaluated only once.
 *  A runtime knows a module by its URL, so each evaluation adds a query of its own. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import module from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { OWN_RUNTIME } from "../../command/paths.ts";
import { importFile, redirectEngine } from "../../node/modules/user_file.ts";

type Exports = Readonly<Record<string, unknown>>;

const QUERY = /\?evaluation=\d+/g;
const SHARED = /\/node_modules\/|\/scripts\/entries\//;

let evaluations = 0;

export async function importAnew(file: string): Promise<Exports> {
  const hooks = passQueryOn();
  try {
    return await importFile(freshUrlOf(file));
  } finally {
    hooks?.deregister();
  }
}

/** The synchronous form, for a simulated run. Undefined under Jest, which has a loader of its own. Deno cannot use hooks here, so it
 *  evaluates only the file itself anew. */
export function requireAnew(file: string): Exports | undefined {
  const hooks = OWN_RUNTIME === "deno" ? [] : [redirectEngine(), passQueryOn()];
  if (hooks.includes(undefined)) return undefined;
  let directory: string | undefined;
  try {
    // `require` takes no query, but the imports of the file that it loads do.
    directory = mkdtempSync(join(tmpdir(), "sealstone-strategy-"));
    const entry = join(directory, "entry.mjs");
    writeFileSync(entry, `export * from ${JSON.stringify(freshUrlOf(file))};`);
    return module.createRequire(file)(entry);
  } finally {
    for (const each of hooks) each?.deregister();
    if (directory !== undefined) rmSync(directory, { recursive: true });
  }
}

/** For the text of an error. */
export const withoutQueries = (text: string): string => text.replaceAll(QUERY, "");

const freshUrlOf = (file: string): string => `${pathToFileURL(file).href}?evaluation=${++evaluations}`;

function passQueryOn(): module.ModuleHooks | undefined {
  try {
    return module.registerHooks({
      resolve(specifier, context, next) {
        const resolved = next(specifier, context);
        const query = specifier.startsWith(".") ? context.parentURL?.match(QUERY)?.[0] : undefined;
        const isShared = query === undefined || SHARED.test(resolved.url) || resolved.url.includes("?");
        return isShared ? resolved : { ...resolved, url: `${resolved.url}${query}` };
      },
    });
  } catch {
    // Jest refuses hooks.
    return undefined;
  }
}
