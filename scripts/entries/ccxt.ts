/** `sealstone/ccxt` for `import`. */

import type { Exchange } from "ccxt";
import { exchangeClassOf } from "../../exchange/integrations/ccxt/exchange.ts";
import { type Library, MISSING_LIBRARY, type Params } from "../../exchange/integrations/ccxt/library.ts";

// Only its default export has CCXT's constants.
const loaded: unknown = await import("ccxt").catch(importInstalled).catch((cause: unknown) => {
  throw new Error(MISSING_LIBRARY, { cause });
});

/** The exchange class for CCXT, with spot markets and perpetuals. It needs the package `ccxt`. */
export const sealstone: new (config?: Params) => Exchange = exchangeClassOf((loaded as { readonly default: Library }).default);

/** The copy of `sealstone install`. The imports are computed, so that a bundle for browsers gets no part of Node. */
async function importInstalled(cause: unknown): Promise<unknown> {
  const peers = (await import(new URL("../../command/peers.ts", import.meta.url).href)) as typeof import("../../command/peers.ts");
  const folder = peers.findPeerFolder("ccxt");
  if (folder === undefined) throw cause;
  return import(peers.importUrlOf(folder));
}
