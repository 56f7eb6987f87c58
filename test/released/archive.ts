/** The archives of this folder: tar, compressed with Brotli. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { brotliDecompressSync } from "node:zlib";

export function unpack(name: string, directory: string): void {
  const archive = brotliDecompressSync(readFileSync(fileURLToPath(new URL(name, import.meta.url))));
  execFileSync("tar", ["-xof", "-", "-C", directory], { input: archive });
}
