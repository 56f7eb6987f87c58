/** X95: series that are settling lose their orders, their positions and then their markets. */

import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import {
  changePosition,
  checkStep,
  closableOf,
  emitClosed,
  holdersOf,
  holdersWorkOf,
  POSITION_WORK,
  type Position,
  STATUS,
} from "../../margin/state/service.ts";
import type { Parts } from "./context.ts";
import { settleEarly } from "./marks.ts";
import { deleteReports } from "./reports.ts";
import { allSeries, expiriesOf, expiryKeyOf, type Series } from "./series.ts";
import { endRound, hasLots } from "./vaults.ts";

export function settleDue(parts: Parts): void {
  const { store, context, limits } = parts;
  store.sync();
  endPortfolioMargin(parts);
  const due = allSeries(parts).filter(({ status }) => status === STATUS.settling);
  for (const { market } of due) store.context.markets.endMarketOrders(market, GONE_REASONS.marketClosed);
  let budget = closableOf(context.work.left, limits.settledMax);
  for (const series of Map.groupBy(due, ({ perpetual }) => perpetual).values()) {
    store.flush();
    // X92: a failure stays with one underlying.
    context.attempt(() => {
      for (const each of series) budget -= settle(parts, each, budget);
      return checkStep(store, "the settlement of series");
    });
    store.sync();
  }
}

/** X446: on the last day of a switch to segregated margin, the expiries without a ceiling settle at their last marks, once
 *  their index is valid. */
function endPortfolioMargin(parts: Parts): void {
  const isLeft = ({ isCovered, status, perpetual }: Series): boolean =>
    !isCovered && status !== STATUS.settling && perpetual.status === STATUS.live;
  if (!parts.store.isPastLastDay || !allSeries(parts).some(isLeft)) return;
  for (const expiry of expiriesOf(parts)) if (expiry.series.some(isLeft)) settleEarly(parts, expiry);
  parts.store.flush();
}

/** Closes positions against the fund, whose own position is 0 once all others are. Returns how much of the budget it used. */
function settle(parts: Parts, series: Series, budget: number): number {
  if (budget === 0) return 0;
  const { store } = parts;
  const { market } = series;
  const { mark } = series.price;
  const fund = store.fundOf(series);
  // Unlike portfolios, the holders of a covered series have no limit of their own.
  if (series.isCovered) parts.context.work.block.count(holdersWorkOf(series));
  const holders = store.accountsAt(holdersOf(series, ({ account }) => account !== fund).subarray(0, budget));
  for (const account of holders) {
    const { size } = account.positionIn(series) as Position;
    changePosition(store, account, series, -size, mark);
    changePosition(store, fund, series, size, mark);
    emitClosed(store, account, { why: "settled", market, lots: -size, price: mark, grains: 0 });
    if (account.isVault && !hasLots(account)) endRound(parts, account);
  }
  parts.context.work.charge(POSITION_WORK * (holders.length + 1));
  if (holders.length === budget) return budget;
  // X132: its orders may still be ending.
  if (parts.context.changes.boundedTrading && [...series.holders].some(({ hasOrders }) => hasOrders)) return holders.length + 1;
  remove(parts, series);
  return holders.length + 1;
}

function remove(parts: Parts, series: Series): void {
  const { store, context } = parts;
  const { market, kind, strike, price, perpetual, expiryMs } = series;
  if (series.holders.size > 0) throw new Error("MC4: a settled series still has a position");
  const key = expiryKeyOf(series);
  store.context.markets.closeContract(market);
  store.flush();
  context.tables.series.delete({ market });
  store.loadSeries(market);
  context.emit.seriesSettled({ market, ...key, kind, strike, mark: price.mark });
  if (allSeries(parts).some((other) => other.perpetual === perpetual && other.expiryMs === expiryMs)) return;
  context.tables.surfaces.delete(key);
  if (series.isCovered) context.tables.ceilings.delete(key);
  deleteReports(parts, { feed: perpetual.listing.feed, expiryMs });
}
