#!/usr/bin/env node
/** The package's one command. A large command, such as `testnet`, is a script with its own options; `program.ts` has the others. */

import process from "node:process";
import { exitIfUnsupported } from "../node/operator/platform.ts";

// Everything else is imported after this check, because it may not even load on an unsupported platform.
await exitIfUnsupported();
const { LARGE_COMMANDS } = await import("../cli/large_commands.ts");

const given = process.argv.slice(2);
// `sealstone help testnet` goes to the script too, since only that knows its help.
const [name = "", ...rest] = given[0] === "help" ? [...given.slice(1), "--help"] : given;
const large = LARGE_COMMANDS.find((command) => command.name === name);
if (large === undefined) {
  const { runProgram } = await import("../command/prebuild.ts");
  await runProgram("scripts/programs/sealstone.ts", () => import("./programs/sealstone.ts"));
} else {
  process.argv.splice(2, process.argv.length - 2, ...large.before, ...rest);
  await large.run();
}
