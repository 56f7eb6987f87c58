/** Which script runs the process of a validator in a testnet. */

import { existsSync } from "node:fs";
import { join } from "node:path";

const LAUNCHER = "scripts/programs/launcher.ts";
const PLANTING_LAUNCHER = "scripts/programs/planting_launcher.ts";
/** Releases without modules run this file directly. */
const OLDER_LAUNCHER = "testnet/launcher.ts";

/** Whether the checkout is of release 0.3.0 or a later one, which has modules and fast finality. */
export const hasModules = (checkout: string): boolean => existsSync(join(checkout, LAUNCHER));

/** Relative to `checkout`, which is the folder of another release; without one, to this project. `args` are the launcher's. */
export function launcherOf(checkout?: string, args: readonly string[] = []): string {
  if (checkout === undefined) return args.includes("--planted-bugs") ? PLANTING_LAUNCHER : LAUNCHER;
  return hasModules(checkout) ? LAUNCHER : OLDER_LAUNCHER;
}
