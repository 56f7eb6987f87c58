/** The lending module's answers in symbols and decimals. The SDK and the dashboard share them. */

import { formatPercent } from "../../../../client/units.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import { type Catalog, findMarket, findTradedAsset, formatGrains, formatSize, type MarketInfo } from "../../../client/catalog.ts";
import type { lending } from "../api.ts";

type Queries = typeof lending.queries;
export type Output<K extends keyof Queries> = InferShape<Queries[K]["output"]>;
export type StoredPool = Output<"pools">["pools"][number];
export type StoredCollateral = Output<"collateral">["assets"][number];

export interface PostedView {
  readonly asset: string;
  readonly amount: string;
  /** What it adds to equity, in the quote asset. */
  readonly value: string;
  /** False: it has no valid index, and backs no new loan. */
  readonly isLive: boolean;
}

/** Amounts are decimals in `asset`, and rates are yearly. */
export interface PoolView {
  readonly asset: string;
  /** What the lenders own, with the collateral that they have seized. */
  readonly value: string;
  readonly debts: string;
  /** What can still be borrowed. */
  readonly available: string;
  readonly utilisation: string;
  readonly borrowRate: string;
  readonly supplyRate: string;
  /** Since the pool opened: the interest that it has earned, and what forced sales of collateral have brought. */
  readonly interest: string;
  readonly sold: string;
  readonly seized: readonly PostedView[];
}

export interface CollateralView {
  readonly asset: string;
  readonly quote: string;
  /** The spot market in which it is sold. */
  readonly market: number;
  readonly feed: string;
  readonly haircut: string;
  /** Amounts are multiples of it. */
  readonly lot: string;
  /** What one lot adds to equity. */
  readonly lotValue: string;
  readonly posted: string;
  /** What all of it counts for, and the cap on that. */
  readonly value: string;
  readonly cap: string;
  readonly isLive: boolean;
}

export interface LoanView {
  readonly asset: string;
  readonly debt: string;
  readonly equity: string;
  /** Below this equity, collateral is sold and positions are closed. */
  readonly maintenanceMargin: string;
  readonly collateral: readonly PostedView[];
}

export interface LenderView {
  readonly asset: string;
  /** What its shares are worth, without those that wait. */
  readonly value: string;
  /** `dueMs` is the earliest time of the payment. */
  readonly redemptions: readonly { readonly value: string; readonly dueMs: number }[];
}

/** Rounded to a hundredth of a percent. */
const percentOf = (ppm: number): string => formatPercent(100 * Math.round(ppm / 100));

export function poolViewOf(catalog: Catalog, pool: StoredPool): PoolView {
  const asset = findTradedAsset(catalog, pool.asset);
  const money = (grains: number): string => formatGrains(asset, grains);
  return {
    asset: asset.symbol,
    value: money(pool.value),
    debts: money(pool.debts),
    available: money(pool.credit),
    utilisation: percentOf(pool.utilisationPpm),
    borrowRate: percentOf(pool.ratePpm),
    supplyRate: percentOf((pool.ratePpm * pool.utilisationPpm) / 1e6),
    interest: money(pool.interest),
    sold: money(pool.sold),
    seized: postedViewsOf(catalog, pool.holdings),
  };
}

export function collateralViewOf(spot: MarketInfo, stored: StoredCollateral): CollateralView {
  const { base, quote } = spot;
  return {
    asset: base.symbol,
    quote: quote.symbol,
    market: spot.market,
    feed: stored.symbol,
    haircut: formatPercent(stored.haircutPpm),
    lot: spot.lotSize,
    lotValue: formatGrains(quote, stored.lotValue),
    posted: formatSize(spot, stored.lots),
    value: formatGrains(quote, stored.lots * stored.lotValue),
    cap: formatGrains(quote, stored.capUnits * quote.unit),
    isLive: stored.isLive,
  };
}

export function loanViewOf(catalog: Catalog, { asset, debt, equity, maintenance, holdings }: Output<"account">): LoanView {
  const quote = findTradedAsset(catalog, asset);
  const money = (grains: number): string => formatGrains(quote, grains);
  const collateral = postedViewsOf(catalog, holdings);
  return { asset: quote.symbol, debt: money(debt), equity: money(equity), maintenanceMargin: money(maintenance), collateral };
}

export function lenderViewOf(catalog: Catalog, asset: number, { value, redemptions }: Output<"lender">): LenderView {
  const quote = findTradedAsset(catalog, asset);
  const waiting = redemptions.map((each) => ({ value: formatGrains(quote, each.value), dueMs: each.dueMs }));
  return { asset: quote.symbol, value: formatGrains(quote, value), redemptions: waiting };
}

/** The shares that are worth at least so many scaled base units, or all that the lender has. */
export function sharesFor({ shares, value }: Pick<Output<"lender">, "shares" | "value">, grains: number): bigint {
  return grains >= value ? shares : (BigInt(grains) * shares + BigInt(value - 1)) / BigInt(value);
}

function postedViewsOf(catalog: Catalog, holdings: StoredPool["holdings"]): PostedView[] {
  return holdings.map(({ market, lots, value, isLive }) => {
    const spot = findMarket(catalog, market);
    return { asset: spot.base.symbol, amount: formatSize(spot, lots), value: formatGrains(spot.quote, value), isLive };
  });
}
