/** What a genesis says about markets. It is part of the chain id. */

import { asciiBytes, toHex } from "../bytes.ts";
import type { AccountId } from "../ids.ts";
import type { Market, MarketAsset } from "./terms.ts";

/** The reserved account that holds all funds of the markets. It cannot send transactions on a chain with markets. */
export const MARKETS_ACCOUNT: AccountId = toHex<AccountId>(asciiBytes("sealstone markets account 000001"));

/** The trading fees, in millionths of the value, for an account that has traded at least `fromUnits` within 30 days. */
export interface FeeLevel {
  readonly fromUnits: number;
  readonly takerPpm: number;
  /** Negative for a maker rebate. */
  readonly makerPpm: number;
}

/** What all validators of a chain with markets share. */
export interface MarketParameters {
  /** Admits assets, opens markets and sets their state; its subaccount 0 takes the fees of trades. */
  readonly venue: AccountId;
  /** For opening a subaccount, in the smallest unit of the chain's fee asset; never 0. */
  readonly subaccountFee: bigint;
  /** The minimum value of a new order, in units of the quote asset. */
  readonly orderUnitsMin: number;
  /** How far a taker may trade from the first price that it matches, in millionths. */
  readonly bandPpm: number;
  /** Ascending; the first begins at 0. */
  readonly feeLevels: readonly FeeLevel[];
}

/** The defaults for a venue that sets no parameters. */
export const DEFAULT_MARKET_FIGURES = {
  orderUnitsMin: 10,
  bandPpm: 100_000,
  feeLevels: [
    { fromUnits: 0, takerPpm: 450, makerPpm: 100 },
    { fromUnits: 5_000_000, takerPpm: 400, makerPpm: 50 },
    { fromUnits: 25_000_000, takerPpm: 350, makerPpm: 0 },
    { fromUnits: 100_000_000, takerPpm: 300, makerPpm: -10 },
    { fromUnits: 500_000_000, takerPpm: 250, makerPpm: -20 },
  ],
} as const satisfies Partial<MarketParameters>;

/** The arguments of `assetAdmit` and `marketOpen`. */
export type Admission = Omit<MarketAsset, "held">;
export type Listing = Omit<Market, "market" | "state" | "clearing">;

/** X63: the assets that are admitted and the markets that are open from genesis on. */
export interface Listings {
  readonly assets: readonly Admission[];
  readonly markets: readonly Listing[];
}

export const LISTED_MARKETS_MAX = 4_096;
