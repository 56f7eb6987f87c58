#!/usr/bin/env node
/** The package's one command. A large command, such as `testnet`, is a script with its own options; `program.ts` has the others. */

import process from "node:process";
import type { LargeName } from "../cli/large_commands.ts";
import { exitIfUnsupported } from "../node/operator/platform.ts";

// Everything else is imported after this check, because it may not even load on an unsupported platform.
await exitIfUnsupported();

const SCRIPTS: Readonly<Record<LargeName, () => Promise<unknown>>> = {
  testnet: () => import("./testnet.ts"),
  chaos: () => import("./chaos.ts"),
  simulate: () => import("./simulate.ts"),
  validator: () => import("./validator.ts"),
  genesis: () => import("./validator.ts"),
  signer: () => import("./signer.ts"),
  builder: () => import("./builder.ts"),
};

const given = process.argv.slice(2);
// `sealstone help testnet` goes to the script too, since only that knows its help.
const [name = "", ...rest] = given[0] === "help" ? [...given.slice(1), "--help"] : given;
if (!Object.hasOwn(SCRIPTS, name)) {
  const { runProgram } = await import("../command/prebuild.ts");
  await runProgram("scripts/programs/sealstone.ts", () => import("./programs/sealstone.ts"));
} else {
  // `genesis` is a subcommand of the validator's script.
  process.argv.splice(2, process.argv.length - 2, ...(name === "genesis" ? [name] : []), ...rest);
  await SCRIPTS[name as LargeName]();
}
