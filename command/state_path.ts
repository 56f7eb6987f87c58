/** Where a command keeps what must outlive it, whatever its working directory is. */

import { homedir } from "node:os";
import { join } from "node:path";
import process from "node:process";

export const statePath = (...names: readonly string[]): string =>
  join(process.env.XDG_STATE_HOME || join(homedir(), ".local", "state"), "sealstone", ...names);
