/** The rules that margin asks for in series and in the accounts that hold them (X93), and their bounds (X96). */

import type { WordTable } from "../../../../ledger/modules/interface.ts";
import { MARKET_CODES } from "../../../../types/markets/codes.ts";
import { type Account, type Contract, LOTS_MAX, type SeriesRules, STATUS } from "../../margin/state/service.ts";
import { ORDER_FLAGS } from "../../markets/state/service.ts";
import { NOTIONAL_MAX } from "../limits.ts";
import { findPortfolioError, lotsBelowCapOf, reserveOf } from "../portfolio/bounds.ts";
import { displaceSmallAccounts } from "../portfolio/displacement.ts";
import { deleverageFund, maintenanceAfterLiquidation } from "../portfolio/liquidation.ts";
import * as portfolio from "../portfolio/requirements.ts";
import type { Parts } from "./context.ts";
import * as cover from "./cover.ts";
import { endSecond, planMoves } from "./marks.ts";
import { assetNotionalOf, readSeries, type Series, saveSeries } from "./series.ts";
import { vaultAllowsFill, vaultAt, vaultCoveredLots, vaultRefusalOf } from "./vaults.ts";

export function createRules(parts: Parts): SeriesRules {
  const { tables } = parts.context;
  const rules: SeriesRules = {
    markets: () => keysOf(tables.series),
    vaultSlots: () => keysOf(tables.vaultTerms).map((vault) => tables.vaultTerms.get({ vault })?.slot as number),
    isVault: (slot) => vaultAt(parts, slot) !== 0,
    read: (market, known) => readSeries(parts, rules, market, known as Series | undefined),
    save: (series) => saveSeries(parts, series),
    planMoves: (perpetuals) => planMoves(parts, perpetuals),
    endSecond() {
      endSecond(parts);
      if (parts.store.series.holders.size > 0) displaceSmallAccounts(parts);
    },
    // X67, X440: the cash of a vault or of a covered account pays for all that it can lose.
    maintenanceOf: (account, legs, prices) => (account.isVault || account.isCovered ? 0 : portfolio.maintenanceOf(account, legs, prices)),
    maintenanceBoundOf: portfolio.maintenanceBoundOf,
    initialOf(account, legs, orders) {
      if (account.isVault) return 0;
      return account.isCovered ? cover.lockedOf(parts, account, orders) : portfolio.initialOf(account, legs, orders);
    },
    coverOf: cover.coverOf,
    reserveOf,
    findPortfolioError: (account) => findPortfolioError(parts, account),
    refusalOf: (account, series, flags, price) => refusalOf(parts, account, series as Series, { flags, price }),
    coveredLots(account, contract, order) {
      if (account.isVault) return vaultCoveredLots(account, contract as Series, order);
      return contract.isCovered ? cover.coveredLots(parts, account, contract, order) : portfolio.coveredLots(account, contract, order);
    },
    passesMarginTest(fill) {
      if (fill.account.isVault) return vaultAllowsFill(fill);
      return fill.contract.isCovered ? cover.isFillCovered(parts, fill) : portfolio.passesMarginTest(fill, parts.context.changes);
    },
    capLotsOf: (series) => capLotsOf(parts, series),
    removesHedge: portfolio.removesHedge,
    maintenanceAfterLiquidation,
    deleverageFund: (fund, floor, close) => deleverageFund(parts, fund, floor, close),
  };
  return rules;
}

function refusalOf(parts: Parts, account: Account, series: Series, order: { readonly flags: number; readonly price: number }): number {
  if (series.price.mark === 0 || series.status === STATUS.settling) return MARKET_CODES.marketClosed;
  if (account.pool !== series.pool) return MARKET_CODES.freeTooLow;
  const reason = series.isCovered ? undefined : findPortfolioError(parts, account);
  // X70: an account without series has nothing to reduce, so room would not help it.
  const needsRoom = (order.flags & ORDER_FLAGS.reduceOnly) === 0 || !parts.context.changes.roomToClose;
  if (reason !== undefined) return reason === "noRoom" && needsRoom ? MARKET_CODES.noRoom : MARKET_CODES.freeTooLow;
  return account.isVault ? vaultRefusalOf(parts, account, series, order) : 0;
}

function capLotsOf(parts: Parts, series: Contract): number {
  const { longs, notional, isCovered } = series;
  // X446: the positions of an expiry from before the switch change hands, and do not grow.
  if (!isCovered && parts.store.isSegregated) return longs;
  // Covered series cost no fund anything, so only the range of exact sums bounds them.
  const ownLots = isCovered ? LOTS_MAX : lotsBelowCapOf(parts, series);
  const assetCapacity = NOTIONAL_MAX - assetNotionalOf(parts, series);
  return Math.min(LOTS_MAX, longs + Math.max(0, Math.floor(Math.min(ownLots, assetCapacity / notional))));
}

/** The keys of an ordered table whose key is one word. */
function keysOf(table: WordTable): number[] {
  const key = new Uint32Array(1);
  const keys: number[] = [];
  for (let entry = table.next(0); entry !== 0; entry = table.next(entry)) {
    table.readKey(entry, key, 0);
    keys.push(key[0] as number);
  }
  return keys;
}
