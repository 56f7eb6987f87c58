/** Finds npm: the one that runs this script, or the first on the PATH. */

import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import process from "node:process";

/** Returns a program or a script for Node, or undefined if there is no npm. */
export function findNpm(): string | undefined {
  const own = process.env.npm_execpath;
  if (own !== undefined && /npm-cli\.js$/.test(own) && existsSync(own)) return own;
  const name = process.platform === "win32" ? "npm.cmd" : "npm";
  return (process.env.PATH ?? "")
    .split(delimiter)
    .map((folder) => join(folder, name))
    .find((path) => existsSync(path));
}
