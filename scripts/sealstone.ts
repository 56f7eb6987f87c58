#!/usr/bin/env node
/** The package's one command: `sealstone testnet`, `sealstone validator --config FILE`, `sealstone pay …`. The large commands are the scripts of their
 *  own names, with their own options. */

import process from "node:process";
import { runCommand } from "../node/command/run.ts";
import { LARGE_COMMANDS } from "./sealstone/large_commands.ts";

const [name = "", ...rest] = process.argv.slice(2);
const large = LARGE_COMMANDS.find((command) => command.name === name);
if (large === undefined)
  await runCommand({ name: "sealstone", run: async (args) => (await import("./sealstone/program.ts")).runProgram(args) });
else {
  // Commands without this option always print JSON.
  const isNeedless = rest.includes("--json") && !("json" in (await large.options()));
  const words = isNeedless ? rest.filter((word) => word !== "--json") : rest;
  process.argv.splice(2, process.argv.length - 2, ...large.before, ...words);
  await large.run();
}
