/** Commands that the user is meant to paste, such as the one that replays a run. */

import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";

/** A package that is installed in a project is not on the PATH, so its command gets `npx`. Any other command stays as it is. */
export function runnable(command: string, directory = process.cwd()): string {
  if (!command.startsWith("sealstone ")) return command;
  if (existsSync(join(directory, "node_modules", ".bin", "sealstone"))) return `npx ${command}`;
  return dirname(directory) === directory ? command : runnable(command, dirname(directory));
}
