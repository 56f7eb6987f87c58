/** Formats amounts, prices and sizes with the symbols and decimals of a catalog. Only what the catalog lacks is shown in the ledger's units. */

import { type Catalog, formatGrains, formatPrice, formatSize, type MarketInfo, type TradedAsset } from "../catalog.ts";
import { amountText, countOf, grouped } from "./words.ts";

export interface MarketUnits {
  readonly symbol: string;
  /** Such as "99.43 USD" and "2.000 ETH". */
  priceText(ticks: number): string;
  sizeText(lots: number): string;
}

export interface Units {
  readonly feeAsset: number;
  symbolOf(asset: number): string;
  /** Smallest units with all decimals, such as "0.000500 USD". */
  amountText(asset: number, amount: bigint): string;
  grainsText(asset: number, grains: number): string;
  marketOf(market: number): MarketUnits;
}

export const fundsText = (asset: TradedAsset, grains: number | bigint): string => `${grouped(formatGrains(asset, grains))} ${asset.symbol}`;
export const priceText = (market: MarketInfo, ticks: number): string => grouped(formatPrice(market, ticks));
export const sizeText = (market: MarketInfo, lots: number): string => grouped(formatSize(market, lots));

export function unitsOf({ feeAsset, assets, traded, markets }: Catalog): Units {
  const assetOf = (asset: number) => assets.find((each) => each.asset === asset);
  return {
    feeAsset,
    symbolOf: (asset) => assetOf(asset)?.symbol ?? `asset ${asset}`,
    amountText(asset, amount) {
      const known = assetOf(asset);
      if (known === undefined) return `${amountText(amount, 0)} base units of asset ${asset}`;
      return `${amountText(amount, known.decimals)} ${known.isNamed ? "" : "of "}${known.symbol}`;
    },
    grainsText(asset, grains) {
      const known = traded.find((each) => each.asset === asset);
      return known === undefined ? `${countOf(grains, "unit")} of ${assetOf(asset)?.symbol ?? `asset ${asset}`}` : fundsText(known, grains);
    },
    marketOf(market) {
      const known = markets.find((each) => each.market === market);
      if (known === undefined)
        return { symbol: `market ${market}`, priceText: (ticks) => countOf(ticks, "tick"), sizeText: (lots) => countOf(lots, "lot") };
      return {
        symbol: known.symbol,
        priceText: (ticks) => `${priceText(known, ticks)} ${known.quote.symbol}`,
        sizeText: (lots) => `${sizeText(known, lots)} ${known.base.symbol}`,
      };
    },
  };
}
