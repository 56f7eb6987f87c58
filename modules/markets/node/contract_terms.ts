/** What `/v1/markets` says of a contract. The module that clears it tells that through its query `contracts`, if it has one. */

import type { NodeCore } from "../../../node/rpc/core.ts";

/** The fields that such a query must have in each row. `symbol` is that of the price feed. */
type Row = Readonly<Record<"market" | "sizeDecimals" | "takerPpm" | "makerPpm" | "rebatePpm", number>> & { readonly symbol: string };

/** The terms by market. */
export function contractTermsOf({ declared }: NodeCore, markets: readonly { readonly clearing?: number | undefined }[]) {
  const clearings = new Set(markets.map(({ clearing }) => clearing));
  const rows = (declared?.active ?? []).flatMap((module) => {
    const result = clearings.has(module.api.id) && "contracts" in module.api.queries ? module.query("contracts", {}) : undefined;
    return result?.ok === true ? ((result.output as { readonly contracts: readonly Row[] } | undefined)?.contracts ?? []) : [];
  });
  return new Map(
    rows.map(({ market, symbol: feed, sizeDecimals, takerPpm, makerPpm, rebatePpm }) => [
      market,
      { feed, sizeDecimals, takerPpm, makerPpm: makerPpm - rebatePpm },
    ]),
  );
}
