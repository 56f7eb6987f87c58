/** `sealstone/ccxt` for `require`. CCXT has a second build for CommonJS, whose error classes are not those of the first. */

import { createRequire } from "node:module";
import { findPeer } from "../../command/peers.ts";
import { exchangeClassOf } from "../../exchange/integrations/ccxt/exchange.ts";
import { type Library, MISSING_LIBRARY } from "../../exchange/integrations/ccxt/library.ts";

export const sealstone = exchangeClassOf(requireLibrary());

function requireLibrary(): Library {
  const require = createRequire(import.meta.url);
  try {
    // The program's own copy comes first, so that its error classes are the ones that are thrown.
    return require("ccxt") as Library;
  } catch (cause) {
    const file = findPeer("ccxt");
    if (file === undefined) throw new Error(MISSING_LIBRARY, { cause });
    return require(file) as Library;
  }
}
