/** DM15 Evaluates an application's file once more for the search, with its branches and comparisons traced. So are the files that it imports
 *  by a relative path. No file is changed, and no cluster, replay or shrinker runs this copy. */

import module from "node:module";
import process from "node:process";
import { fileURLToPath } from "node:url";
import type { ApplicationHandlers } from "../../../ledger/modules/application.ts";
import { readTextFileSync } from "../../../node/config/text_file.ts";
import { loadApplication } from "../../../node/modules/application_file.ts";
import { WATCHDOG } from "../watchdog.ts";
import { type Operand, TRACE } from "./trace.ts";
import { TRACE_VARIABLE, type TracedSource, traceSource } from "./traced_source.ts";

export interface TracedApplication {
  readonly handlers: ApplicationHandlers;
  /** The numbers and texts in its source. */
  readonly literals: readonly Operand[];
}

const SCRIPT = /\.m?[tj]s$/;
/** An example imports this package by a relative path. */
const FOREIGN = /\/(node_modules|scripts\/entries)\//;

/** By version, oldest first. Empty where the runtime refuses hooks, as under Jest, or the copy does not load: the search then goes by
 *  results and rows alone. `copy` must be new. */
export async function loadTraced(file: string, copy: number): Promise<readonly (TracedApplication | undefined)[]> {
  const query = `?copy=${copy}`;
  const byUrl = new Map<string, readonly Operand[]>();
  let hooks: module.ModuleHooks | undefined;
  try {
    Object.defineProperty(globalThis, TRACE_VARIABLE, { value: TRACE, configurable: true });
    hooks = module.registerHooks({
      resolve(specifier, context, next) {
        const resolved = next(specifier, context);
        const isOwn = context.parentURL?.endsWith(query) && specifier.startsWith(".") && !FOREIGN.test(resolved.url);
        return isOwn && SCRIPT.test(resolved.url) ? { ...resolved, url: `${resolved.url}${query}` } : resolved;
      },
      load(url, context, next) {
        const traced = url.endsWith(query) ? traceFile(new URL(url)) : undefined;
        if (traced === undefined) return next(url, context);
        byUrl.set(url, traced.literals);
        return { format: "module", shortCircuit: true, source: traced.source };
      },
    });
    const { versions } = await loadApplication(file, { copy, observe: TRACE.around(WATCHDOG.observer()) });
    // The runtime may load the files in any order.
    const literals = [...new Set([...byUrl.keys()].sort().flatMap((url) => byUrl.get(url) ?? []))];
    return versions.map(({ application }) => application && { handlers: application.handlers, literals });
  } catch {
    // The file itself has loaded, so nothing is wrong with it.
    return [];
  } finally {
    hooks?.deregister();
  }
}

function traceFile(url: URL): TracedSource | undefined {
  try {
    const source = readTextFileSync(fileURLToPath(url), "the application");
    return traceSource(url.pathname.endsWith("ts") ? withoutTypes(source) : source);
  } catch {
    // The runtime may still load it, as Deno does a file with an enum.
    return undefined;
  }
}

/** Node warns that this function is experimental, although it loads every TypeScript file with it. */
function withoutTypes(source: string): string {
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return module.stripTypeScriptTypes(source);
  } finally {
    process.emitWarning = emitWarning;
  }
}
