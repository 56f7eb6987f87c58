/** Validates and hashes the parameters of the markets (X8), whether they come from genesis or from a later activation. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { ASSET_DECIMALS_MAX } from "../../../../ledger/limits.ts";
import { toHex } from "../../../../types/bytes.ts";
import { type Genesis, marketParametersCodec } from "../../../../types/genesis.ts";
import type { MarketParameters } from "../../../../types/markets/parameters.ts";
import { areFeeLevels } from "../../../types/markets/fee_levels.ts";
import { unitMaxOf } from "../../../types/markets/listing.ts";
import { GRAINS_MAX } from "../limits.ts";
import { PPM } from "./integers.ts";

/** By error, what the author of the parameters should change. */
export const MARKETS_GENESIS_HINTS = {
  marketsFee: 'set "markets.subaccountFee" to at minimum 1 and below 2^64',
  marketsOrderMin: 'set "markets.orderUnitsMin" to at minimum 1',
  marketsBand: 'set "markets.bandPpm" between 1 and 999999',
  marketsFeeLevels:
    'let "markets.feeLevels" begin at 0 units and ascend, with rates between 0 and 100 % for takers, none of them below what a maker gets',
  listingsAlone: '"listings" needs "markets", and a chain that does not continue another one',
  listingsAsset:
    'admit each asset of "listings.assets" once, list it under "assets", and keep its unit times the highest fee tier below 2^52',
  listingsMarket:
    'give each of "listings.markets" two different admitted assets, a quote asset with a unit, and a lot and a tick value from 1 to 2^52 - 1',
} as const;

export type MarketsError = keyof typeof MARKETS_GENESIS_HINTS;

/** Bounded like the account deposit, so that the fees of all subaccounts cannot overflow an account's 128 bits. */
const SUBACCOUNT_FEE_MAX = 2n ** 64n - 1n;

/** This hash is part of the state, so nodes with different parameters have different roots from the first height with markets. */
export function hashMarketParameters(parameters: MarketParameters): string {
  return toHex(sha256(marketParametersCodec.encode(parameters)));
}

/** Returns what is wrong with the parameters, or undefined. The caller checks the venue's account. */
export function findMarketsError({ subaccountFee, orderUnitsMin, bandPpm, feeLevels }: MarketParameters): MarketsError | undefined {
  if (subaccountFee === 0n || subaccountFee > SUBACCOUNT_FEE_MAX) return "marketsFee";
  // X17: otherwise a quote without money would rest with size 0, and use up the trades of a block.
  if (orderUnitsMin === 0) return "marketsOrderMin";
  if (bandPpm === 0 || bandPpm >= PPM) return "marketsBand";
  return areFeeLevels(feeLevels) ? undefined : "marketsFeeLevels";
}

/** X63: refuses in a genesis what `assetAdmit` and `marketOpen` refuse on a running chain. */
export function findListingsError({ listings, markets, origin, assets }: Genesis): MarketsError | undefined {
  if (listings === undefined) return undefined;
  if (markets === undefined || origin !== undefined) return "listingsAlone";
  const registered = new Set(assets.map(({ asset }) => asset));
  const units = new Map(listings.assets.map(({ asset, unit }) => [asset, unit]));
  const unitMax = unitMaxOf(markets);
  const areAdmissible = listings.assets.every(
    ({ asset, grainDigits, unit }) => registered.has(asset) && grainDigits <= ASSET_DECIMALS_MAX && unit <= unitMax,
  );
  if (!areAdmissible || units.size !== listings.assets.length) return "listingsAsset";
  const isCount = (grains: number): boolean => grains > 0 && grains < GRAINS_MAX;
  const areValid = listings.markets.every(
    ({ base, quote, lot, tickValue }) =>
      base !== quote && units.has(base) && (units.get(quote) ?? 0) > 0 && isCount(lot) && isCount(tickValue),
  );
  return areValid ? undefined : "listingsMarket";
}
