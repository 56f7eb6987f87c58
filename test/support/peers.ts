/** The optional peer dependencies, which the long gate installs outside of the checkout (.ci/run). Importing this file lets `import()` and
 *  `require()` find them there on Node. A child process gets the same with `--import`. */

import { existsSync } from "node:fs";
import module from "node:module";
import { homedir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

export const PEERS_FOLDER = join(homedir(), ".cache", "sealstone-peers");
/** For `node --import`. */
export const PEERS_PRELOAD = import.meta.url;

/** Those that are imported. A peer that is only required is found through the NODE_PATH of the long gate. */
const PEERS = ["ccxt"];
const IS_DENO = "Deno" in globalThis;

const isInstalled = (name: string): boolean => existsSync(join(PEERS_FOLDER, "node_modules", name, "package.json"));

/** The `skip` option of a test that needs this peer. */
export function skipWithout(name: string): string | false {
  if (IS_DENO) return `${name} is loaded only on Node`;
  return isInstalled(name) ? false : `${name} is not installed in ${PEERS_FOLDER}`;
}

if (!IS_DENO) {
  const parentURL = pathToFileURL(join(PEERS_FOLDER, "package.json")).href;
  module.registerHooks({
    resolve(specifier, context, next) {
      const [name = ""] = specifier.split("/");
      if (!PEERS.includes(name) || !isInstalled(name)) return next(specifier, context);
      if ([...context.conditions].includes("import")) return next(specifier, { ...context, parentURL });
      // `require` ignores `parentURL`, and its own search would come back here.
      if (context.parentURL === parentURL) return next(specifier, context);
      return { url: pathToFileURL(module.createRequire(parentURL).resolve(specifier)).href, shortCircuit: true };
    },
  });
}
