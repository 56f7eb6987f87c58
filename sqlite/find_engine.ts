/** Finds the engine's file on Node and Deno. It is the only file of this folder that a browser cannot load. */

import { readFileSync } from "node:fs";
import { CommandFailure } from "../command/failure.ts";
import { findPeer, installHintOf } from "../command/peers.ts";
import { ENGINE_PACKAGE, ENGINE_VERSION, hasEngine, provideEngine } from "./build.ts";

/** Throws CommandFailure "usage" if the package is missing. */
export function findEngine(): void {
  if (hasEngine()) return;
  const path = findPeer(`${ENGINE_PACKAGE}/sqlite3.wasm`);
  const commands = `"npm install --save-exact ${ENGINE_PACKAGE}@${ENGINE_VERSION}" or "${installHintOf([{ name: ENGINE_PACKAGE }])}"`;
  if (path === undefined)
    throw new CommandFailure("usage", `an application with a database needs ${ENGINE_PACKAGE} ${ENGINE_VERSION}; run ${commands}`);
  provideEngine(readFileSync(path), path);
}
