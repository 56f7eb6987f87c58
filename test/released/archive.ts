/** The archives of this folder: tar, compressed with Brotli. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { brotliDecompressSync } from "node:zlib";

/** The bytes of a file of this folder, decompressed if its name ends in `.br`. */
export function readRecord(name: string): Buffer {
  const bytes = readFileSync(fileURLToPath(new URL(name, import.meta.url)));
  return name.endsWith(".br") ? brotliDecompressSync(bytes) : bytes;
}

export function unpack(name: string, directory: string): void {
  execFileSync("tar", ["-xof", "-", "-C", directory], { input: readRecord(name) });
}
