/** `sealstone/ccxt` for `require`. CCXT has a second build for CommonJS, whose error classes are not those of the first. */

import { createRequire } from "node:module";
import { exchangeClassOf } from "../../client/ccxt/exchange.ts";
import { type Library, MISSING_LIBRARY } from "../../client/ccxt/library.ts";

export const sealstone = exchangeClassOf(requireLibrary());

function requireLibrary(): Library {
  try {
    return createRequire(import.meta.url)("ccxt") as Library;
  } catch (cause) {
    throw new Error(MISSING_LIBRARY, { cause });
  }
}
