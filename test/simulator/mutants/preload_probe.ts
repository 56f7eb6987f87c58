/** `load FILE` imports a file of the project. `start FILE` lets a script of its own do so, and prints what a validator would run. */

import { execFileSync } from "node:child_process";
import process from "node:process";
import { commandLineOf, OWN_RUNTIME } from "../../../command/runtimes.ts";

const [command, file = ""] = process.argv.slice(2);

if (command === "load") await import(`../../../${file}`);
if (command === "start") {
  const line = commandLineOf(OWN_RUNTIME, "test/simulator/mutants/preload_probe.ts", ["load", file]);
  execFileSync(line.command, line.args, { env: { ...process.env, ...line.env }, stdio: "inherit" });
  process.stdout.write(`${commandLineOf(OWN_RUNTIME, "scripts/programs/launcher.ts", []).args.at(-1)}\n`);
}
