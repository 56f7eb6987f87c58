/** Formats funds, prices and sizes with the symbols and decimals of a catalog. */

import { grouped } from "../../../client/dashboard/words.ts";
import { formatGrains, formatPrice, formatSize, type MarketInfo, type TradedAsset } from "../catalog.ts";

export const fundsText = (asset: TradedAsset, grains: number | bigint): string => `${grouped(formatGrains(asset, grains))} ${asset.symbol}`;
export const priceText = (market: MarketInfo, ticks: number): string => grouped(formatPrice(market, ticks));
export const sizeText = (market: MarketInfo, lots: number): string => grouped(formatSize(market, lots));

export const MARKET_STATE_WORDS: Readonly<Record<string, string>> = { open: "open", noTakers: "post-only", cancelsOnly: "cancel-only" };
