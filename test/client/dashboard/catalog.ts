/** A catalog with one market, ETH/USD, whose tick is 0.01 USD and whose lot is 0.001 ETH. */

import { catalogOf } from "../../../exchange/client/catalog.ts";

const issuer = "ee".repeat(32);

export const CATALOG = catalogOf(
  { feeAsset: 1, assets: ["USD", "ETH"].map((symbol, index) => ({ asset: index + 1, symbol, decimals: 6, issuer })) },
  {
    assets: [1_000_000, 0].map((unit, index) => ({ asset: index + 1, grainDigits: 0, unit, held: 0 })),
    markets: [{ market: 1, base: 2, quote: 1, lot: 1_000, tickValue: 10, state: "open", orderValueMin: 10_000_000, bid: null, ask: null }],
    feeLevels: [{ fromUnits: 0, takerPpm: 500, makerPpm: -100 }],
  },
);
