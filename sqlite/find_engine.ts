/** Finds the engine's file on Node and Deno. It is the only file of this folder that a browser cannot load. */

import { CommandFailure } from "../command/failure.ts";
import { findPeer, installHintOf } from "../command/peers.ts";
import { readWithinSync } from "../storage/files/read_within.ts";
import { ENGINE_PACKAGE, ENGINE_VERSION, hasEngine, provideEngine } from "./build.ts";

const FILE_BYTES_MAX = 2 ** 24;

/** Throws CommandFailure "usage" if the package is missing. */
export function findEngine(): void {
  if (hasEngine()) return;
  const path = findPeer(`${ENGINE_PACKAGE}/sqlite3.wasm`);
  const commands = `"npm install --save-exact ${ENGINE_PACKAGE}@${ENGINE_VERSION}" or "${installHintOf([{ name: ENGINE_PACKAGE }])}"`;
  if (path === undefined)
    throw new CommandFailure("usage", `an application with a database needs ${ENGINE_PACKAGE} ${ENGINE_VERSION}; run ${commands}`);
  provideEngine(readWithinSync(path, FILE_BYTES_MAX), path);
}
