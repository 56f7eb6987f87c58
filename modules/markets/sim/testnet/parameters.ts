/** What the markets of a testnet are: market m trades asset m + 1 for the asset of fees. */

import { FEE_ASSET } from "../../../../testnet/parameters.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { DEFAULT_MARKET_FIGURES, type MarketParameters } from "../../../../types/markets/markets.ts";

export const baseAssetOf = (market: number): number => FEE_ASSET + market;

export const marketParametersOf = (venue: AccountId): MarketParameters => ({ ...DEFAULT_MARKET_FIGURES, venue, subaccountFee: 1_000n });

/** Both assets have six decimals, and a grain is their smallest unit. A million of them makes a dollar. */
export const UNIT = 1_000_000;
export const LOT = 1_000;
export const TICK_VALUE = 1;
/** Where prices begin, in ticks: a lot is worth a cent. */
export const FIRST_PRICE = 10_000;
/** What each trader brings of each asset, in grains. */
export const DEPOSIT = 10 ** 13;
