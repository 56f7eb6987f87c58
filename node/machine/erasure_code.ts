/** Loads the erasure code of blobs, an optional peer dependency. */

import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, join } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import type { ErasureCode } from "../../crypto/blobs/coding.ts";
import { CODE_PACKAGE, CODE_VERSION, type ReedSolomonLibrary, reedSolomonOf } from "../../crypto/blobs/reed_solomon.ts";
import { CommandFailure } from "../command/failure.ts";

export const INSTALL_CODE = `npm install --save-exact ${CODE_PACKAGE}@${CODE_VERSION}`;

/** The main file of the pinned version, beside this package, the working directory or on NODE_PATH. `require.resolve` cannot find it,
 *  because the package exports to `import` only. */
export function findErasureCode(): string | undefined {
  const near = [import.meta.url, join(process.cwd(), "package.json")].flatMap(
    (from) => createRequire(from).resolve.paths(CODE_PACKAGE) ?? [],
  );
  const folder = [...near, ...(process.env.NODE_PATH?.split(delimiter) ?? [])]
    .map((modules) => join(modules, CODE_PACKAGE))
    .find((each) => existsSync(join(each, "package.json")) && versionOf(each) === CODE_VERSION);
  return folder && join(folder, "index.js");
}

/** Throws CommandFailure "environment" if the package is not installed. */
export function requireErasureCode(): string {
  const file = findErasureCode();
  if (file === undefined) throw new CommandFailure("environment", `blobs need an erasure code; install it with: ${INSTALL_CODE}`);
  return file;
}

/** Throws as `requireErasureCode` does. */
export async function loadErasureCode(): Promise<ErasureCode> {
  const file = requireErasureCode();
  const library: { init: { reedSolomon(): Promise<unknown> }; reedSolomon: ReedSolomonLibrary } = await import(pathToFileURL(file).href);
  await library.init.reedSolomon();
  return reedSolomonOf(library.reedSolomon);
}

const versionOf = (folder: string): unknown => JSON.parse(readFileSync(join(folder, "package.json"), "utf8")).version;
