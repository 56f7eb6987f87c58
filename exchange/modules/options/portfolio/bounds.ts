/** Who may become a portfolio and what it must keep (X447), and the cap on the open interest of its series (X152). */

import { type Account, type Contract, equityOf, openInterestValueOf } from "../../margin/state/service.ts";
import { separateCapLeftOf } from "../earlier/separate_cap.ts";
import type { Parts } from "../state/context.ts";
import { PORTFOLIO_UNITS_MIN } from "../wire/series.ts";

export function findPortfolioError({ store, limits }: Parts, account: Account): "noRoom" | "marginTooLow" | undefined {
  if (account.rules !== undefined) return undefined;
  if (store.series.holders.size >= limits.portfoliosMax) return "noRoom";
  return equityOf(account) < PORTFOLIO_UNITS_MIN * account.pool.unit ? "marginTooLow" : undefined;
}

/** X447: a withdrawal must leave the net value of the options, which only a model has priced, and at least the minimum equity. */
export function reserveOf({ positions, pool }: Account): number {
  let value = 0;
  for (const { contract, size } of positions) if (contract.isOption) value += size * contract.price.lotValue;
  return Math.max(value, PORTFOLIO_UNITS_MIN * pool.unit);
}

/** The lots that the cap on open interest still has room for, with a fraction. Negative above the cap. */
export function lotsBelowCapOf({ store }: Parts, series: Contract): number {
  const { pool, listing, longs, notional } = series;
  // Series share the cap on open interest with their perpetual (X152).
  return series.isShared
    ? (listing.capUnits * pool.unit - openInterestValueOf(series, longs)) / series.weight
    : separateCapLeftOf(store, series) / notional;
}
