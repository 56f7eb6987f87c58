/** `node:util`, loaded at its first use. `sealstone/testnet` imports these files before it checks the platform, and until then it loads
 *  only the few parts of Node that every version has. */

import process from "node:process";
import type * as Util from "node:util";

let util: typeof Util | undefined;

export function nodeUtil(): typeof Util {
  util ??= process.getBuiltinModule("node:util");
  return util;
}
