/** ZK1: finds o1js and its native backend, an optional peer dependency in one exact version. Finding loads nothing. */

import { createRequire } from "node:module";
import { CommandFailure } from "../../../../../command/failure.ts";
import { findPeer, installHintOf, O1JS } from "../../../../../command/peers.ts";

export const O1JS_VERSION = O1JS.version;
export const INSTALL_O1JS = installHintOf([O1JS]);

/** The main files of both packages. */
export interface Library {
  readonly o1js: string;
  readonly backend: string;
}

export function findLibrary(): Library | undefined {
  const o1js = findPeer(O1JS.name);
  return o1js === undefined ? undefined : { o1js, backend: createRequire(o1js).resolve(O1JS.native) };
}

/** Throws CommandFailure "environment" if it is not installed. */
export function requireLibrary(): Library {
  const library = findLibrary();
  if (library !== undefined) return library;
  const needed = `o1js ${O1JS_VERSION} with ${O1JS.native}`;
  throw new CommandFailure("environment", `private transfers need ${needed}; install it with: ${INSTALL_O1JS}`);
}
