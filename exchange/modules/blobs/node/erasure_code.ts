/** Loads the erasure code of blobs, an optional peer dependency. */

import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { CommandFailure } from "../../../../command/failure.ts";
import { findPeerFolder, installHintOf } from "../../../../command/peers.ts";
import type { ErasureCode } from "../crypto/coding.ts";
import { CODE_PACKAGE, type ReedSolomonLibrary, reedSolomonOf } from "../crypto/reed_solomon.ts";

export const INSTALL_CODE = installHintOf([{ name: CODE_PACKAGE }]);

/** The main file of the pinned version. `findPeer` cannot find it, because the package exports to `import` only. */
export function findErasureCode(): string | undefined {
  const folder = findPeerFolder(CODE_PACKAGE);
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
