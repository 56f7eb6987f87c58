/** Bounds the compressed size of the dashboard. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { assert } from "../../types/assert.ts";

/** In bytes after gzip. */
export interface PageSize {
  /** What every visitor loads: the page, and the worker that checks proofs. */
  readonly firstLoad: number;
  /** What only the market page loads: its chart library, and the code that signs and seals orders. */
  readonly lazy: number;
}

const BYTES_MAX: PageSize = { firstLoad: 150_000, lazy: 90_000 };

/** `folder` holds the built files. */
export function pageSizeOf(folder: string): PageSize {
  const size = { firstLoad: 0, lazy: 0 };
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const bytes = gzipSync(readFileSync(join(entry.parentPath, entry.name)), { level: 9 }).length;
    size[entry.name.startsWith("lazy-") ? "lazy" : "firstLoad"] += bytes;
  }
  return size;
}

export function requireSmallPage(folder: string): void {
  const size = pageSizeOf(folder);
  for (const part of ["firstLoad", "lazy"] as const) {
    const [bytes, bytesMax] = [size[part], BYTES_MAX[part]];
    assert(bytes > 0 && bytes <= bytesMax, `the dashboard's ${part} part has ${bytes} bytes, and may have ${bytesMax}`);
  }
}
