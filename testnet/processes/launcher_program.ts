/** Which script runs the process of a validator in a testnet. */

const LAUNCHER = "scripts/programs/launcher.ts";
const PLANTING_LAUNCHER = "scripts/programs/planting_launcher.ts";

/** Relative to the checkout that the process runs from. `args` are the launcher's. */
export const launcherOf = (args: readonly string[] = []): string => (args.includes("--planted-bugs") ? PLANTING_LAUNCHER : LAUNCHER);
