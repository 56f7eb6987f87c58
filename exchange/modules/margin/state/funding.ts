/** X32: the funding rate from the book, and the sum per lot that it adds to. It runs once a second for each contract, so it uses BigInt. */

import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { impactPremiumPpmOf } from "../earlier/revision_0.ts";
import { FUNDING_PERIOD_SECONDS, FUNDING_PPM_MAX, IMPACT_UNITS, INTEREST_CLAMP_PPM, INTEREST_PPM } from "../limits.ts";
import type { ImpactReading } from "./impact.ts";
import { PPM } from "./numbers.ts";
import type { Contract, Price } from "./records.ts";
import type { Store } from "./store.ts";

interface Reading {
  /** The new one. */
  readonly mark: number;
  readonly impact: ImpactReading;
}

/** The rate for 8 hours. */
export function fundingPpmOf(store: Store, contract: Contract, reading: Reading): number {
  const { markets } = store.context;
  const state = markets.stateOf(contract.market);
  if (state === MARKET_STATES.cancelsOnly) return 0;
  const isContinuous = state === MARKET_STATES.open && !markets.isInAuction(contract.market);
  return rateOfPremium(isContinuous ? premiumPpmOf(store, contract, reading) : 0);
}

function rateOfPremium(premiumPpm: number): number {
  return clamp(premiumPpm + clamp(INTEREST_PPM - premiumPpm, INTEREST_CLAMP_PPM), FUNDING_PPM_MAX);
}

/** The contract's price at a new mark, after so many seconds at this rate. */
export function priceAfter(
  { price, listing }: Contract,
  { mark, fundingPpm, seconds }: { readonly mark: number; readonly fundingPpm: number; readonly seconds: number },
): Price {
  const lotValue = mark * listing.tickValue;
  const sum = fundingSumOf(price) + ((BigInt(fundingPpm * seconds) * BigInt(lotValue)) << 32n) / BigInt(PPM * FUNDING_PERIOD_SECONDS);
  return { mark, lotValue, whole: Number(sum >> 32n), fraction: Number(BigInt.asUintN(32, sum)) };
}

/** In 2^-32 scaled base units. */
export const fundingSumOf = ({ whole, fraction }: Price): bigint => (BigInt(whole) << 32n) + BigInt(fraction);

/** How far the best rested orders for 10,000 units lie beyond the mark: bids above it raise the premium, asks below lower it (X162). */
function premiumPpmOf(store: Store, contract: Contract, { mark, impact }: Reading): number {
  const { pool, listing } = contract;
  const lotValue = BigInt(mark * listing.tickValue);
  const lots = (BigInt(IMPACT_UNITS) * BigInt(pool.unit) + lotValue - 1n) / lotValue;
  if (!store.context.changes.restedFunding) return impactPremiumPpmOf(store, contract, { mark, lots });
  const atMark = lots * BigInt(mark);
  const beyond = (isSell: boolean): bigint => impact.ticksBeyond(contract, { isSell, mark, lots: Number(lots) });
  return Number((BigInt(PPM) * (beyond(false) - beyond(true))) / atMark);
}

const clamp = (value: number, bound: number): number => Math.max(-bound, Math.min(bound, value));
