/** `sealstone/ccxt` for `import`. */

import type { Exchange } from "ccxt";
import { exchangeClassOf } from "../../client/ccxt/exchange.ts";
import { type Library, MISSING_LIBRARY, type Params } from "../../client/ccxt/library.ts";

// Only its default export has CCXT's constants.
const loaded: unknown = await import("ccxt").catch((cause: unknown) => {
  throw new Error(MISSING_LIBRARY, { cause });
});

/** The exchange class for CCXT, with spot markets and perpetuals. It needs the package `ccxt`. */
export const sealstone: new (config?: Params) => Exchange = exchangeClassOf((loaded as { readonly default: Library }).default);
