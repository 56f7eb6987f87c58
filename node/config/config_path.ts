/** Resolves paths in a configuration. No shell has expanded them, so `~` and variables arrive as typed. */

import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { CommandFailure } from "../../command/failure.ts";
import type { Warn } from "./json_file.ts";

const HOME = /^~(\/|$)/;
const SHELL_WORD = /^(~|\$[A-Za-z_{]|%\w+%)/;

/** The absolute path for `path`, the value of `key` in the configuration `file`. It is relative to that file, or to the home directory after "~/".
 *  Throws CommandFailure "usage" for `~user` and variables. */
export function resolveConfigPath(
  path: string,
  context: { readonly file: string; readonly key: string; readonly warn?: Warn | undefined },
): string {
  const { file, key, warn } = context;
  const literal = resolve(dirname(file), path);
  const where = `configuration ${file}: ${key}: ${JSON.stringify(path)}`;
  if (path !== path.trim()) warn?.(`${where} begins or ends with a space, which counts as part of the name`);
  if (!SHELL_WORD.test(path)) return literal;
  // Earlier releases created a folder with that literal name. A validator that left its store there would forget what it has signed.
  if (existsSync(literal)) {
    warn?.(`${where} is read as ${literal}, which exists; write ${JSON.stringify(`./${path}`)}, or stop the node and move it`);
    return literal;
  }
  if (HOME.test(path)) return join(homedir(), path.slice(1));
  throw new CommandFailure("usage", `${where} needs a shell, and only "~/" is expanded here; write the whole path`);
}
