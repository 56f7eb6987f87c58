/** Builds the package that `npm pack` and an install from a git address make: JavaScript with types and source maps in `dist/`. A checkout needs none
 *  of it. */

import process from "node:process";
import { EXIT_CODES } from "../node/command/failure.ts";
import { asksForHelp, helpOf, integerOf, readOptions } from "../node/command/options.ts";
import { runCommand } from "../node/command/run.ts";
import { loadPage } from "../node/dashboard/files.ts";
import { buildPackage, isOwnCheckout } from "./package/build.ts";
import { checkPackage } from "./package/check.ts";
import { providePrebuild } from "./package/prebuild.ts";

const OPTIONS = {
  "for-install": { type: "boolean", about: "only where npm prepares a copy of its own, as for an install from a git address" },
  check: { type: "boolean", about: "packs it as well, installs it into an empty folder and runs a testnet there" },
  node: { type: "string", value: "MAJOR", about: "with --check: installs this version of Node there, and runs on it" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "npm run package -- [options]        (with Deno: deno task package [options])",
  about: "Builds dist/, from which npm makes the package.",
  examples: ["npm run package -- --check", "npm run package -- --check --node 24"],
});

async function main(args: readonly string[]): Promise<number> {
  if (asksForHelp(args)) {
    process.stdout.write(`${USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const options = readOptions(args, OPTIONS);
  if (options["for-install"] === true && isOwnCheckout()) {
    // The dashboard cannot be built without the development packages. Users who open it then get a message.
    await loadPage().catch(() => undefined);
    await providePrebuild();
    return EXIT_CODES.ok;
  }
  const nodeMajor = options.node === undefined ? undefined : integerOf(options.node, { name: "--node", min: 24, max: 99, fallback: 0 });
  await buildPackage();
  if (options.check === true) await checkPackage(nodeMajor);
  return EXIT_CODES.ok;
}

await runCommand({ name: "package", run: main });
