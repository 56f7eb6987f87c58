/** The versions of the runtime and of this software. */

import { readFileSync } from "node:fs";
import process from "node:process";

/** "node 26.9.0" or "deno 2.9.6". */
export function runtimeName(): string {
  const deno: unknown = process.versions.deno;
  return typeof deno === "string" ? `deno ${deno}` : `node ${process.versions.node}`;
}

/** The version in package.json. */
export function softwareVersion(): string {
  const manifest: unknown = JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8"));
  const isNamed = typeof manifest === "object" && manifest !== null && "version" in manifest && typeof manifest.version === "string";
  return isNamed ? String(manifest.version) : "unknown";
}
