/** Bounds the compressed size of the dashboard. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { assert } from "../../types/assert.ts";

/** In bytes after gzip. */
export interface PageSize {
  /** What every visitor loads: the page, and the worker that checks proofs. */
  readonly firstLoad: number;
  /** What only the pages of modules load: their own code, the chart library, and the code that signs and seals orders. */
  readonly lazy: number;
}

const BYTES_MAX: PageSize = { firstLoad: 150_000, lazy: 90_000 };
const STATIC_IMPORT = /(?:from|import)\s*["'`]\.\/([\w.-]+\.js)["'`]/g;

/** `folder` holds the built files. A script is lazy unless the page or the worker reaches it by static imports. */
export function pageSizeOf(folder: string): PageSize {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const files = new Map(entries.map(({ parentPath, name }) => [name, readFileSync(join(parentPath, name))]));
  const first = new Set([...files.keys()].filter((name) => !name.endsWith(".js") || /^(index|worker)-/.test(name)));
  // The loop also visits what it adds.
  for (const name of first) for (const [, imported = ""] of String(files.get(name)).matchAll(STATIC_IMPORT)) first.add(imported);
  const size = { firstLoad: 0, lazy: 0 };
  for (const [name, bytes] of files) size[first.has(name) ? "firstLoad" : "lazy"] += gzipSync(bytes, { level: 9 }).length;
  return size;
}

export function requireSmallPage(folder: string): void {
  const size = pageSizeOf(folder);
  for (const part of ["firstLoad", "lazy"] as const) {
    const [bytes, bytesMax] = [size[part], BYTES_MAX[part]];
    assert(bytes > 0 && bytes <= bytesMax, `the dashboard's ${part} part has ${bytes} bytes, and may have ${bytesMax}`);
  }
}
