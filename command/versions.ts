/** The supported versions of the runtimes. Entry points load this file before their check, so it must also run on old versions of Node. */

import process from "node:process";
import { CommandFailure } from "./failure.ts";
import { OWN_RUNTIME, type RuntimeName } from "./paths.ts";

export const NODE_VERSION_MIN = "26.0.0";

const VERSIONS_MIN: Readonly<Record<RuntimeName, readonly [major: number, minor: number]>> = {
  node: [26, 0],
  // The version that the tests run. Up to 2.5, `node:fs` and `node:sqlite` lack functions that a node needs.
  deno: [2, 9],
};
const TITLES = { node: "Node", deno: "Deno" } as const;

/** The version to upgrade to, or undefined if this one is supported. */
export function neededVersionOf(runtime: RuntimeName, version: string): string | undefined {
  const [major = 0, minor = 0] = version.split(".").map((part) => Number.parseInt(part, 10));
  const needed = VERSIONS_MIN[runtime];
  if (major > needed[0] || (major === needed[0] && minor >= needed[1])) return undefined;
  return needed.join(".").replace(/\.0$/, "");
}

/** Throws CommandFailure "environment". What opens SQLite without passing an entry point's check calls it too. */
export function requireSupportedRuntime(runtime = OWN_RUNTIME, version = process.versions[runtime] ?? ""): void {
  const needed = neededVersionOf(runtime, version);
  if (needed === undefined) return;
  throw new CommandFailure(
    "environment",
    `Sealstone needs ${TITLES[runtime]} ${needed} or newer, but this is ${TITLES[runtime]} ${version}.`,
  );
}
