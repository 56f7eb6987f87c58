/** The markets of a testnet: market m trades asset m + 1 against the fee asset. */

import { FEE_ASSET } from "../../testnet/network/parameters.ts";

export const baseAssetOf = (market: number): number => FEE_ASSET + market;

/** Both assets have six decimals, and a scaled base unit is their smallest unit. A million of them makes a dollar. */
export const UNIT = 1_000_000;
export const LOT = 1_000;
export const TICK_VALUE = 1;
/** The initial price in ticks, at which a lot is worth a cent. */
export const FIRST_PRICE = 10_000;
/** Each trader's deposit of each asset, in scaled base units. */
export const DEPOSIT = 10 ** 13;
