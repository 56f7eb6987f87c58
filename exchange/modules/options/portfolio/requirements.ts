/** X40: the margin of an account with series, and the orders and fills that it allows (X447). Nothing here changes anything. */

import type { Changes } from "../../../../types/revisions.ts";
import type { Account, Contract, Fill, Leg, Order, Price } from "../../margin/state/service.ts";
import * as margin from "../../margin/state/service.ts";
import { SOLD_PPM } from "../limits.ts";
import type { Series, SeriesPrice } from "../state/series.ts";
import { addLinear, addOption, CURVE_LENGTH, peakLossOf } from "./curve.ts";
import { lotLossesOf, SCENARIOS, worstLossOf } from "./scenarios.ts";

const { NO_LEGS, PPM, STATUS } = margin;

type Prices = "price" | "watched";

/** A position, or what it would be after a leg. */
interface Exposure {
  readonly contract: Contract;
  readonly size: number;
  readonly buys: number;
  readonly sells: number;
}

const sums = new Float64Array(SCENARIOS);
const curve = new Float64Array(CURVE_LENGTH);

export function maintenanceOf(account: Account, legs: readonly Leg[], prices: Prices): number {
  const positions = positionsAfter(account, legs);
  const underlyings = underlyingsOf(positions);
  let maintenance = 0;
  for (const perpetual of underlyings) maintenance += portfolioMarginOf(positions, perpetual, prices);
  for (const { contract, size } of positions) {
    if (isOutsidePortfolio(contract, underlyings)) maintenance += margin.maintenanceMargin(contract, size, contract[prices].lotValue);
  }
  return maintenance;
}

/** X41: each position's worst case without a hedge. The tangents of X150 can add a sixth of the move to a bought option's mark, and the
 *  move is at most a half. Two ticks a lot cover all rounding. */
export function maintenanceBoundOf({ positions, pool }: Account): number {
  let bound = positions.length * margin.POSITION_UNITS_MIN * pool.unit;
  for (const { contract, size } of positions) {
    if (size === 0) continue;
    const price = contract.watched as SeriesPrice;
    const { tickValue } = contract.listing;
    const isBought = contract.isOption && size > 0;
    const loss = isBought ? price.lotValue + (price.forward * tickValue) / 8 : worstLossOf(lotLossesOf(contract, price), Math.sign(size));
    bound +=
      Math.abs(size) * (loss + 2 * tickValue) +
      (contract.isOption ? addOnOf(contract, size, price) : margin.maintenanceMargin(contract, size, price.lotValue));
  }
  return bound;
}

export function initialOf(account: Account, legs: readonly Leg[], orders: "withOrders" | "withoutOrders"): number {
  const positions = positionsAfter(account, legs);
  const underlyings = underlyingsOf(positions);
  const traded = legs.find(({ longs }) => longs !== undefined);
  let initial = 0;
  for (const perpetual of underlyings) initial += initialFromMaintenance(portfolioMarginOf(positions, perpetual, "price"));
  for (const position of positions) {
    const { contract, size } = position;
    if (isSettlingSeries(contract)) continue;
    const ratePpm = ratePpmAfter(contract, traded);
    const { buys, sells } = orders === "withOrders" ? position : { buys: 0, sells: 0 };
    if (isOutsidePortfolio(contract, underlyings))
      initial += margin.initialMarginAt(contract, Math.max(size + buys, sells - size), ratePpm);
    else initial += surchargeOf(contract, size, ratePpm) + orderMarginOf({ contract, size, buys, sells });
  }
  return initial;
}

/** The lots of an order that the account's equity covers. Undefined for a perpetual or future of an underlying on which it has no
 *  options. */
export function coveredLots(account: Account, contract: Contract, { isSell, size, buys, sells }: Order): number | undefined {
  if (isOutsidePortfolio(contract, underlyingsOf(account.positions))) return undefined;
  const position = account.positionIn(contract);
  const held = position?.size ?? 0;
  const others = margin.initialOf(account) - (position === undefined ? 0 : orderMarginOf(position));
  const available = Math.max(margin.orderEquityOf(account) - others, orderMarginOf({ contract, size: held, buys, sells }));
  const adding = Math.min(margin.lotsMaxOf(contract), Math.floor(available / lotMarginOf(contract, isSell)));
  return Math.max(0, Math.min(size, margin.reducibleOf(held, isSell) + adding - (isSell ? sells : buys)));
}

/** X447: a fill must leave initial margin. Otherwise it must reduce a position, and neither lower health nor raise maintenance margin. */
export function passesMarginTest(fill: Fill, changes: Changes): boolean {
  const { account, contract, lots, equity, equityAfter, isForced } = fill;
  if (equityAfter < 0) return false;
  if (isForced && isOutsidePortfolio(contract, underlyingsOf(account.positions))) return true;
  const initial = isForced ? Number.POSITIVE_INFINITY : initialOf(account, [fill], "withoutOrders");
  if (equityAfter >= initial) return true;
  if (Math.abs(lots) > margin.reducibleOf(account.positionIn(contract)?.size ?? 0, lots < 0)) return false;
  // A fill that leaves the account below its initial margin must not lower equity / initial margin (X151).
  const isChecked = changes.fillsKeepInitial && !isForced;
  if (isChecked && margin.isProductBelow(equityAfter, initialOf(account, NO_LEGS, "withoutOrders"), equity, initial)) return false;
  const before = maintenanceOf(account, NO_LEGS, "price");
  const after = maintenanceOf(account, [fill], "price");
  // Without equity h is 0 and cannot fall, so the margin must not rise either.
  return after <= before && !margin.isProductBelow(equityAfter, before, equity, after);
}

/** X151: such a fill must not use the margin of a debt for the positions that stay. */
export const removesHedge = (account: Account, leg: Leg): boolean =>
  initialOf(account, [leg], "withoutOrders") > initialOf(account, NO_LEGS, "withoutOrders");

/** The account's loss on one underlying in each scenario. Empty unless it has options there. */
export function scenarioLossesOf({ positions }: Account, perpetual: Contract): number[] {
  return underlyingsOf(positions).includes(perpetual) ? Array.from(sumLosses(positions, perpetual, "price"), (loss) => loss + 0) : [];
}

/** A series that is settling has its last price, and so no risk. */
const isSettlingSeries = (contract: Contract): boolean => contract.status === STATUS.settling && contract.rules !== undefined;

/** Whether the position keeps the margin rates of X36, because the account has no options on its underlying. */
const isOutsidePortfolio = (contract: Contract, underlyings: readonly Contract[]): boolean =>
  !contract.isOption && !isSettlingSeries(contract) && !underlyings.includes(contract.perpetual);

const initialFromMaintenance = (maintenance: number): number => maintenance + Math.ceil(maintenance / 4);

function positionsAfter(account: Account, legs: readonly Leg[]): readonly Exposure[] {
  if (legs.length === 0) return account.positions;
  const positions: Exposure[] = [...account.positions];
  for (const { contract, lots } of legs) {
    const at = positions.findIndex((position) => position.contract === contract);
    const { size = 0, buys = 0, sells = 0 } = at < 0 ? {} : (positions[at] as Exposure);
    positions[at < 0 ? positions.length : at] = { contract, size: size + lots, buys, sells };
  }
  return positions;
}

/** The perpetuals on which there are options with lots. */
function underlyingsOf(positions: readonly Exposure[]): Contract[] {
  const underlyings: Contract[] = [];
  for (const { contract, size } of positions) {
    if (contract.isOption && size !== 0 && !isSettlingSeries(contract) && !underlyings.includes(contract.perpetual))
      underlyings.push(contract.perpetual);
  }
  return underlyings;
}

const isInPortfolioOf = ({ contract, size }: Exposure, perpetual: Contract): boolean =>
  contract.perpetual === perpetual && size !== 0 && !isSettlingSeries(contract);

/** Sums the losses on one underlying in each scenario. The result, and `curve` if that is given, hold until the next call. */
function sumLosses(positions: readonly Exposure[], perpetual: Contract, prices: Prices, curve?: Float64Array): Float64Array {
  sums.fill(0);
  curve?.fill(0);
  for (const position of positions) {
    if (!isInPortfolioOf(position, perpetual)) continue;
    const { contract, size } = position;
    const price = priceOf(contract, prices);
    const losses = lotLossesOf(contract, price);
    for (let at = 0; at < SCENARIOS; at++) sums[at] = (sums[at] as number) + size * (losses[at] as number);
    if (curve === undefined) continue;
    if (contract.isOption) addOption(curve, size, contract as Series, price as SeriesPrice);
    else addLinear(curve, size, losses);
  }
  return sums;
}

/** X40: the maintenance margin of one underlying is max(loss floor, worst scenario, bound of X150) + add-ons. */
function portfolioMarginOf(positions: readonly Exposure[], perpetual: Contract, prices: Prices): number {
  const addOnMin = (margin.POSITION_UNITS_MIN / 2) * perpetual.pool.unit;
  let addOns = 0;
  let bought = 0;
  // X150: without a bought option the loss is convex, so a scenario has its maximum.
  let hasCurve = false;
  for (const position of positions) {
    const { contract, size } = position;
    if (!isInPortfolioOf(position, perpetual)) continue;
    const price = priceOf(contract, prices);
    if (contract.isOption && size > 0) bought += lossFloorOf(contract, size, price);
    else addOns += Math.max(addOnMin, addOnOf(contract, size, price));
    hasCurve ||= contract.isOption && size > 0 && (contract as Series).changes.marginForEveryMove;
  }
  const worstScenario = worstLossOf(sumLosses(positions, perpetual, prices, hasCurve ? curve : undefined), 1);
  const maintenance = Math.max(bought, worstScenario, hasCurve ? peakLossOf(curve) : 0) + addOns;
  return Math.max(maintenance, marginAfterOptionsOf(positions, perpetual, prices));
}

/** X103: futures and perpetuals stop offsetting each other when the last option expires. So their own margin is phased in over its window. */
function marginAfterOptionsOf(positions: readonly Exposure[], perpetual: Contract, prices: Prices): number {
  let movingPpm = 0;
  for (const position of positions) {
    if (!position.contract.isOption || !isInPortfolioOf(position, perpetual)) continue;
    movingPpm = Math.max(movingPpm, movingPpmOf(position.contract, prices));
    if (movingPpm === PPM || !(position.contract as Series).changes.offsetsFade) return 0;
  }
  let maintenance = 0;
  for (const position of positions) {
    const { contract, size } = position;
    if (isInPortfolioOf(position, perpetual) && movingPpmOf(contract, prices) > movingPpm)
      maintenance += margin.maintenanceMargin(contract, size, priceOf(contract, prices).lotValue);
  }
  return margin.rateCeil(maintenance, PPM - movingPpm);
}

const movingPpmOf = (contract: Contract, prices: Prices): number =>
  contract.rules === undefined ? PPM : (priceOf(contract, prices) as SeriesPrice).movingPpm;

/** The loss floor of a bought option is min(mark, 1 % of the forward). Bought options can hedge each other in every scenario, and still
 *  lose their time value or cost the fund its discount (X99). */
function lossFloorOf(contract: Contract, size: number, price: Price): number {
  if (!contract.isOption || size <= 0) return 0;
  return Math.min(size * price.lotValue, margin.rateCeil(size * (price as SeriesPrice).forward * contract.listing.tickValue, SOLD_PPM));
}

const priceOf = (contract: Contract, prices: Prices): Price => (prices === "price" ? contract.price : contract.watched);

/** The add-on covers what the scenarios miss. It is half the maintenance rate for futures and perpetuals, and 1 % of the forward for
 *  sold options. Under X152 it is 1 % of their strike if that is more. */
function addOnOf(contract: Contract, size: number, price: Price): number {
  if (!contract.isOption) return margin.rateCeil(Math.abs(size) * price.lotValue, contract.maintenancePpm >>> 1);
  const ticks = Math.max((price as SeriesPrice).forward, contract.isShared ? (contract as Series).strike : 0);
  return margin.rateCeil(Math.max(0, -size) * ticks * contract.listing.tickValue, SOLD_PPM);
}

/** X37, X152: the initial rate of a contract once `traded` has changed the open interest. */
function ratePpmAfter(contract: Contract, traded: Leg | undefined): number {
  const isAffected =
    traded?.contract === contract || (traded?.contract.perpetual === contract.perpetual && (contract.isShared || traded.contract.isShared));
  return isAffected ? margin.initialPpmAt(traded.contract, traded.longs as number) : margin.initialPpmAt(contract, contract.longs);
}

/** X37, X152: the rise of the initial rate holds in a portfolio too. A bought option pays it on no more than its mark. */
function surchargeOf(contract: Contract, size: number, ratePpm: number): number {
  const risePpm = ratePpm - contract.listing.initialPpm;
  if (risePpm === 0 || (contract.isOption && !contract.isShared)) return 0;
  return margin.rateCeil(Math.abs(size) * (size > 0 ? Math.min(contract.weight, contract.price.lotValue) : contract.weight), risePpm);
}

/** The initial margin of one lot without any hedge. */
function lotMarginOf(contract: Contract, isSell: boolean): number {
  const sign = isSell ? -1 : 1;
  const { price } = contract;
  const loss = Math.max(lossFloorOf(contract, sign, price), worstLossOf(lotLossesOf(contract, price), sign));
  const maintenance = loss + addOnOf(contract, sign, price);
  return Math.max(1, initialFromMaintenance(maintenance) + surchargeOf(contract, sign, margin.initialPpmAt(contract, contract.longs)));
}

/** The initial margin of the open buys or sells, whichever is more, without the lots that would only close the position. */
function orderMarginOf({ contract, size, buys, sells }: Exposure): number {
  const bought = buys - margin.reducibleOf(size, false);
  const sold = sells - margin.reducibleOf(size, true);
  return Math.max(bought > 0 ? bought * lotMarginOf(contract, false) : 0, sold > 0 ? sold * lotMarginOf(contract, true) : 0);
}
