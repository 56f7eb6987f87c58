/** Builds the package that `npm pack` and an install from a git address make: bundled JavaScript and its types in `dist/`. A checkout needs none
 *  of it. */

import process from "node:process";
import { EXIT_CODES, usageFailure } from "../command/failure.ts";
import { asksForHelp, helpOf, readOptions } from "../command/options.ts";
import { runCommand } from "../command/run.ts";
import { NODE_VERSION_MIN } from "../command/versions.ts";
import { builtSite, loadPage } from "../node/dashboard/files.ts";
import { buildPackage, isOwnCheckout, isTemporaryClone } from "./package/build.ts";
import { providePrebuild } from "./package/prebuild.ts";

const OPTIONS = {
  "for-install": { type: "boolean", about: "only where npm prepares a copy of its own, as for an install from a git address" },
  check: { type: "boolean", about: "packs both as well, installs each into an empty folder and runs them there" },
  node: {
    type: "string",
    value: "VERSION",
    about: `with --check: the version of Node to install and run it on (default: ${NODE_VERSION_MIN}, the lowest)`,
  },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "npm run package -- [options]        (with Deno: deno task package [options])",
  about: "Builds dist/, from which npm makes the package, and .sealstone/client/ for @sealstone/client.",
  examples: ["npm run package -- --check", "npm run package -- --check --node 26"],
});

async function main(args: readonly string[]): Promise<number> {
  if (asksForHelp(args)) {
    process.stdout.write(`${USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const options = readOptions(args, OPTIONS);
  if (options["for-install"] === true && isOwnCheckout()) {
    // Nothing will run from its sources.
    if (isTemporaryClone()) return EXIT_CODES.ok;
    // The dashboard cannot be built without the development packages. Users who open it then get a message.
    await loadPage().catch(() => undefined);
    // Vite refuses two builds at once, so tests that run side by side must find the site built.
    await builtSite().catch(() => undefined);
    await providePrebuild();
    return EXIT_CODES.ok;
  }
  const { node = NODE_VERSION_MIN } = options;
  if (!/^\d+(\.\d+){0,2}$/.test(node))
    throw usageFailure(`--node must be a version such as 26 or ${NODE_VERSION_MIN}, not ${JSON.stringify(node)}`);
  await buildPackage();
  // These two import development packages, which a checkout may lack when it is installed.
  if (options["for-install"] !== true) await (await import("./package/client_build.ts")).buildClient();
  if (options.check === true) await (await import("./package/check.ts")).checkPackage(node);
  return EXIT_CODES.ok;
}

await runCommand({ name: "package", run: main });
