/** The environment variables of `mutants/preload.ts`. They are here because the package lacks that folder. */

import process from "node:process";
import { usageFailure } from "../command/failure.ts";

/** Names the planted bug. */
export const MUTANT_VARIABLE = "SEALSTONE_MUTANT";
/** Set by the preload: the file in which all processes of a command list the bug's files that they have loaded. */
export const LOADED_VARIABLE = "SEALSTONE_MUTANT_LOADED";

/** Throws CommandFailure "usage" if a bug is named and nothing plants it, since the run would pass (PB6). */
export function requirePlanted(env: Readonly<Record<string, string | undefined>> = process.env): void {
  if ((env[MUTANT_VARIABLE] ?? "") === "" || env[LOADED_VARIABLE] !== undefined) return;
  const advice = "start it with node --import ./simulator/mutants/preload.ts (Deno: --preload), or unset the variable";
  throw usageFailure(`${MUTANT_VARIABLE} names a bug, but nothing plants it in this command; ${advice}`);
}
