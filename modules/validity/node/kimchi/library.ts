/** ZK1: finds o1js and its native backend, an optional peer dependency in one exact version. Finding loads nothing. */

import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { CommandFailure, systemCodeOf } from "../../../../node/command/failure.ts";
import { findPeer } from "../../../../node/command/peers.ts";

export const O1JS_VERSION = "3.1.0";
export const INSTALL_O1JS = `npm install --save-exact o1js@${O1JS_VERSION}`;
const BACKEND = `@o1js/native-${process.platform}-${process.arch}`;

/** The main files of both packages. */
export interface Library {
  readonly o1js: string;
  readonly backend: string;
}

export function findLibrary(): Library | undefined {
  // Deno does not look at NODE_PATH by itself.
  const o1js = findPeer("o1js", process.env.NODE_PATH?.split(delimiter));
  if (o1js === undefined || versionOf(join(dirname(o1js), "..", "..")) !== O1JS_VERSION) return undefined;
  try {
    const backend = createRequire(o1js).resolve(BACKEND);
    return versionOf(dirname(backend)) === O1JS_VERSION ? { o1js, backend } : undefined;
  } catch (error) {
    if (systemCodeOf(error) !== "MODULE_NOT_FOUND") throw error;
    return undefined;
  }
}

/** Throws CommandFailure "environment" if it is not installed. */
export function requireLibrary(): Library {
  const library = findLibrary();
  if (library !== undefined) return library;
  throw new CommandFailure("environment", `private transfers need o1js ${O1JS_VERSION} with ${BACKEND}; install it with: ${INSTALL_O1JS}`);
}

function versionOf(folder: string): unknown {
  const file = join(folder, "package.json");
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")).version : undefined;
}
