/** Bounds the compressed size of the dashboard. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { GZIP_LEVEL } from "../../node/dashboard/files.ts";
import { assert } from "../../types/assert.ts";

/** In bytes after gzip. */
export interface PageSize {
  /** What every visitor loads: the page, and the worker that checks proofs. */
  readonly firstLoad: number;
  /** What only the chaos page and those of modules load: their own code, the chart library, and the code that signs and seals orders. */
  readonly lazy: number;
  /** The most of `lazy` that the page of one module can load. */
  readonly modulePage: number;
}

/** `lazy` has no bound of its own: it grows with the number of modules, and a visitor loads only the pages that they open. */
const BYTES_MAX = { firstLoad: 150_000, modulePage: 92_000 };
const ANY_IMPORT = /["'`]\.\/([\w.-]+\.js)["'`]/g;
const STATIC_IMPORT = /(?:from|import)\s*["'`]\.\/([\w.-]+\.js)["'`]/g;

/** `folder` holds the built files. A script is lazy unless the page or the worker reaches it by static imports. */
export function pageSizeOf(folder: string): PageSize {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const files = new Map(entries.map(({ parentPath, name }) => [name, readFileSync(join(parentPath, name))]));
  const sizes = new Map([...files].map(([name, bytes]) => [name, gzipSync(bytes, { level: GZIP_LEVEL }).length]));
  const bytesOf = (names: Iterable<string>): number => [...names].reduce((sum, name) => sum + (sizes.get(name) ?? 0), 0);
  const reachedFrom = (roots: readonly string[], imports: RegExp, loaded = new Set<string>()): Set<string> => {
    const reached = new Set(roots);
    // The loop also visits what it adds.
    for (const name of reached)
      for (const [, imported = ""] of String(files.get(name)).matchAll(imports)) if (!loaded.has(imported)) reached.add(imported);
    return reached;
  };
  const roots = [...files.keys()].filter((name) => !name.endsWith(".js") || /^(index|worker)-/.test(name));
  const first = reachedFrom(roots, STATIC_IMPORT);
  const lazy = [...files.keys()].filter((name) => !first.has(name));
  const modulePage = Math.max(0, ...lazy.map((name) => bytesOf(reachedFrom([name], ANY_IMPORT, first))));
  return { firstLoad: bytesOf(first), lazy: bytesOf(lazy), modulePage };
}

export function requireSmallPage(folder: string): void {
  const size = pageSizeOf(folder);
  for (const part of ["firstLoad", "modulePage"] as const) {
    const [bytes, bytesMax] = [size[part], BYTES_MAX[part]];
    assert(bytes > 0 && bytes <= bytesMax, `the dashboard's ${part} part has ${bytes} bytes, and may have ${bytesMax}`);
  }
}
