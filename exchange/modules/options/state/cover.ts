/** X440: an account with covered series can pay at every settlement price. Its cover reads no mark, volatility or clock, so only its
 *  owner's actions lower it, and it is never liquidated. Marks only decide which orders are accepted (X442). Nothing here changes anything. */

import type { Account, Contract, Fill, Leg, Order, Position } from "../../margin/state/service.ts";
import { equityOf, lotsMaxOf, NO_LEGS, POSITION_UNITS_MIN, reducibleOf, STATUS } from "../../margin/state/service.ts";
import { LOT_RESERVE_DIVISOR } from "../limits.ts";
import { type Holding, lotPayoffOf, payoffsOf, worstPayoffOf } from "../wire/cover.ts";
import type { Parts } from "./context.ts";
import { assetNotionalOf, type Series } from "./series.ts";

/** What an account holds of one expiry, to which `series` belongs. */
interface Held {
  readonly series: Series;
  readonly holdings: Holding[];
}

/** The cash that the account has after these legs if each expiry settles at its worst price. The legs' own price is left out. */
export function coverOf(account: Account, legs: readonly Leg[] = NO_LEGS): number {
  let cover = account.cash;
  for (const held of heldOf(account, legs)) cover += worstOf(held);
  return cover;
}

/** The part of equity that cannot leave the account. */
export function lockedOf(parts: Parts, account: Account, orders: "withOrders" | "withoutOrders"): number {
  const reserveOf = lotReserveIn(parts, account);
  const forOrders = orders === "withOrders" ? ordersReserveOf(account.positions, reserveOf) : 0;
  return equityOf(account) - coverOf(account) + positionsReserveOf(account) + lotsReserveOf(account, reserveOf) + forOrders;
}

export function isFillCovered(parts: Parts, fill: Fill): boolean {
  const { account, contract, lots, longs = contract.longs, equity, equityAfter } = fill;
  // What equity gains beyond the marked value of the lots is cash: the price and the fee.
  const cashChange = equityAfter - equity - lots * contract.price.lotValue;
  const free = coverOf(account, [fill]) + cashChange - positionsReserveOf(account);
  if (free < 0) return false;
  const reserveOf = lotReserveIn(parts, account, (longs - contract.longs) * contract.notional);
  const held = account.positionIn(contract)?.size ?? 0;
  const freed = (Math.abs(held) - Math.abs(held + lots)) * reserveOf(contract);
  // X448: a bad price would pass the reserve of the remaining lots to the other side.
  if (Math.abs(lots) <= reducibleOf(held, lots < 0) && equity - equityAfter <= freed) return true;
  return free >= lotsReserveOf(account, reserveOf) - freed;
}

/** X442: the lots of an order that could trade at the mark, after the open ones on its side and beside the orders in other series. */
export function coveredLots(parts: Parts, account: Account, contract: Contract, { isSell, size, buys, sells }: Order): number {
  const series = contract as Series;
  const position = account.positionIn(series);
  const free = coverOf(account) - positionsReserveOf(account, position === undefined ? 1 : 0);
  if (free < 0) return 0;
  const own = heldOf(account, [{ contract, lots: 0 }]).find((held) => isSameExpiry(held.series, series)) as Held;
  const reserveOf = lotReserveIn(parts, account);
  const others = account.positions.filter((other) => other !== position);
  const spare = free - worstOf(own) - lotsReserveOf(account, reserveOf) - ordersReserveOf(others, reserveOf);
  const { tickValue } = series.listing;
  let lots = lotsMaxOf(series);
  for (const { price, payoff } of payoffsOf(own.holdings, series.ceiling)) {
    const loss = lotLossAt(series, price, isSell) + reserveOf(series);
    if (loss > 0) lots = Math.min(lots, Math.floor((spare + payoff * tickValue) / loss));
  }
  return Math.max(0, Math.min(size, Math.max(lots, reducibleOf(position?.size ?? 0, isSell)) - (isSell ? sells : buys)));
}

const isSameExpiry = (left: Series, right: Series): boolean => left.expiryMs === right.expiryMs && left.perpetual === right.perpetual;

function heldOf({ positions }: Account, legs: readonly Leg[]): Held[] {
  const expiries: Held[] = [];
  const add = (series: Series, size: number): void => {
    const holding = { kind: series.kind, strike: series.strike, size };
    const known = expiries.findLast((held) => isSameExpiry(held.series, series));
    if (known === undefined) expiries.push({ series, holdings: [holding] });
    else known.holdings.push(holding);
  };
  for (const { contract, size } of positions) if (contract.isCovered && size !== 0) add(contract as Series, size);
  for (const { contract, lots } of legs) add(contract as Series, lots);
  return expiries;
}

/** In scaled base units. A settling expiry has only one price left, so closing its series one after the other changes no cover. */
function worstOf({ series, holdings }: Held): number {
  const { tickValue } = series.listing;
  if (series.status !== STATUS.settling) return tickValue * worstPayoffOf(holdings, series.ceiling);
  return tickValue * holdings.reduce((sum, holding) => sum + holding.size * lotPayoffOf(holding, series.forward), 0);
}

/** X441: a position costs as much as one in a perpetual, or worthless options could fill margin's table. */
const positionsReserveOf = ({ positions, pool }: Account, added = 0): number => (positions.length + added) * POSITION_UNITS_MIN * pool.unit;

type LotReserve = (series: Contract) => number;

/** X448: what each lot ties up once the asset's open interest has grown by `added`. Offsetting lots would otherwise fill X96 for nothing. */
function lotReserveIn(parts: Parts, account: Account, added = 0): LotReserve {
  const isReserved = assetNotionalOf(parts, account) + added > parts.limits.unreservedMax;
  return ({ isCovered, notional }) => (isReserved && isCovered ? Math.ceil(notional / LOT_RESERVE_DIVISOR) : 0);
}

const lotsReserveOf = ({ positions }: Account, reserveOf: LotReserve): number =>
  positions.reduce((sum, { contract, size }) => sum + Math.abs(size) * reserveOf(contract), 0);

/** What one lot that trades at the mark loses at this settlement price. */
const lotLossAt = (series: Series, price: number, isSell: boolean): number =>
  (isSell ? -1 : 1) * (series.price.mark - lotPayoffOf(series, price)) * series.listing.tickValue;

/** The most that the open buys or sells of each series could lose without any hedge. Lots that would close a position add nothing. */
function ordersReserveOf(positions: readonly Position[], reserveOf: LotReserve): number {
  let reserve = 0;
  for (const { contract, size, buys, sells } of positions) {
    if (buys + sells === 0 || !contract.isCovered) continue;
    const series = contract as Series;
    const bought = Math.max(0, buys - reducibleOf(size, false)) * (series.price.lotValue + reserveOf(series));
    const soldLoss = lotLossAt(series, series.kind === "put" ? 0 : series.ceiling, true);
    const sold = Math.max(0, sells - reducibleOf(size, true)) * (soldLoss + reserveOf(series));
    reserve += Math.max(bought, sold);
  }
  return reserve;
}
