/** X40: the margin of an account with series, and the orders and fills that it allows (X97). Nothing here changes anything. */

import type { Changes } from "../../../types/revisions.ts";
import type { Account, Contract, Fill, Leg, Order, Price } from "../../margin/state/service.ts";
import * as margin from "../../margin/state/service.ts";
import { SOLD_PPM } from "../limits.ts";
import { addLinear, addOption, CURVE_LENGTH, peakLossOf } from "./curve.ts";
import { lotLossesOf, SCENARIOS, worstLossOf } from "./scenarios.ts";
import type { Series, SeriesPrice } from "./series.ts";

const { NO_LEGS, STATUS } = margin;

type Prices = "price" | "watched";

/** A position, or what it would be after a leg. */
interface Held {
  readonly contract: Contract;
  readonly size: number;
  readonly buys: number;
  readonly sells: number;
}

const sums = new Float64Array(SCENARIOS);
const curve = new Float64Array(CURVE_LENGTH);

export function maintenanceOf(account: Account, legs: readonly Leg[], prices: Prices): number {
  const positions = heldAfter(account, legs);
  const underlyings = underlyingsOf(positions);
  let maintenance = 0;
  for (const perpetual of underlyings) maintenance += portfolioMarginOf(positions, perpetual, prices);
  for (const { contract, size } of positions) {
    if (isAlone(contract, underlyings)) maintenance += margin.maintenanceMargin(contract, size, contract[prices].lotValue);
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
      (contract.isOption ? additionOf(contract, size, price) : margin.maintenanceMargin(contract, size, price.lotValue));
  }
  return bound;
}

export function initialOf(account: Account, legs: readonly Leg[], orders: "withOrders" | "withoutOrders"): number {
  const positions = heldAfter(account, legs);
  const underlyings = underlyingsOf(positions);
  const traded = legs.find(({ longs }) => longs !== undefined);
  let initial = 0;
  for (const perpetual of underlyings) initial += initialFor(portfolioMarginOf(positions, perpetual, "price"));
  for (const position of positions) {
    const { contract, size } = position;
    if (isFixed(contract)) continue;
    const ratePpm = ratePpmAfter(contract, traded);
    const { buys, sells } = orders === "withOrders" ? position : { buys: 0, sells: 0 };
    if (isAlone(contract, underlyings)) initial += margin.initialMarginAt(contract, Math.max(size + buys, sells - size), ratePpm);
    else initial += surchargeOf(contract, size, ratePpm) + orderMarginOf({ contract, size, buys, sells });
  }
  return initial;
}

/** Undefined for a perpetual or future of an underlying on which the account has no options. */
export function coveredLots(account: Account, contract: Contract, { isSell, size, buys, sells }: Order): number | undefined {
  if (isAlone(contract, underlyingsOf(account.positions))) return undefined;
  const position = account.positionIn(contract);
  const held = position?.size ?? 0;
  const others = margin.initialOf(account) - (position === undefined ? 0 : orderMarginOf(position));
  const available = Math.max(margin.orderEquityOf(account) - others, orderMarginOf({ contract, size: held, buys, sells }));
  const adding = Math.min(margin.lotsMaxOf(contract), Math.floor(available / lotMarginOf(contract, isSell)));
  return Math.max(0, Math.min(size, margin.reducibleOf(held, isSell) + adding - (isSell ? sells : buys)));
}

export function stands(fill: Fill, changes: Changes): boolean {
  const { account, contract, lots, equity, equityAfter, isForced } = fill;
  if (equityAfter < 0) return false;
  if (isForced && isAlone(contract, underlyingsOf(account.positions))) return true;
  const initial = isForced ? Number.POSITIVE_INFINITY : initialOf(account, [fill], "withoutOrders");
  if (equityAfter >= initial) return true;
  if (Math.abs(lots) > margin.reducibleOf(account.positionIn(contract)?.size ?? 0, lots < 0)) return false;
  // X151
  const isChecked = changes.fillsKeepInitial && !isForced;
  if (isChecked && margin.isProductBelow(equityAfter, initialOf(account, NO_LEGS, "withoutOrders"), equity, initial)) return false;
  const [before, after] = [maintenanceOf(account, NO_LEGS, "price"), maintenanceOf(account, [fill], "price")];
  // Without equity h is 0 and cannot fall, so the margin must not rise either.
  return after <= before && !margin.isProductBelow(equityAfter, before, equity, after);
}

/** The account's loss on one underlying in each scenario. Empty unless it has options there. */
export function scenarioLossesOf({ positions }: Account, perpetual: Contract): number[] {
  return underlyingsOf(positions).includes(perpetual) ? Array.from(sumLosses(positions, perpetual, "price"), (loss) => loss + 0) : [];
}

/** A series that is settling has its last price, and so no risk. */
const isFixed = (contract: Contract): boolean => contract.status === STATUS.settling && contract.rules !== undefined;

/** Is its margin that of X36? */
const isAlone = (contract: Contract, underlyings: readonly Contract[]): boolean =>
  !contract.isOption && !isFixed(contract) && !underlyings.includes(contract.perpetual);

const initialFor = (maintenance: number): number => maintenance + Math.ceil(maintenance / 4);

function heldAfter(account: Account, legs: readonly Leg[]): readonly Held[] {
  if (legs.length === 0) return account.positions;
  const positions: Held[] = [...account.positions];
  for (const { contract, lots } of legs) {
    const at = positions.findIndex((position) => position.contract === contract);
    const { size = 0, buys = 0, sells = 0 } = at < 0 ? {} : (positions[at] as Held);
    positions[at < 0 ? positions.length : at] = { contract, size: size + lots, buys, sells };
  }
  return positions;
}

/** The perpetuals on which there are options with lots. */
function underlyingsOf(positions: readonly Held[]): Contract[] {
  const underlyings: Contract[] = [];
  for (const { contract, size } of positions) {
    if (contract.isOption && size !== 0 && !isFixed(contract) && !underlyings.includes(contract.perpetual))
      underlyings.push(contract.perpetual);
  }
  return underlyings;
}

const counts = ({ contract, size }: Held, perpetual: Contract): boolean =>
  contract.perpetual === perpetual && size !== 0 && !isFixed(contract);

/** The result, and `curve` if that is given, hold until the next call. */
function sumLosses(positions: readonly Held[], perpetual: Contract, prices: Prices, curve?: Float64Array): Float64Array {
  sums.fill(0);
  curve?.fill(0);
  for (const position of positions) {
    if (!counts(position, perpetual)) continue;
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

function portfolioMarginOf(positions: readonly Held[], perpetual: Contract, prices: Prices): number {
  const least = (margin.POSITION_UNITS_MIN / 2) * perpetual.pool.unit;
  let additions = 0;
  let bought = 0;
  // X150: without a bought option the loss is convex, so a scenario has its maximum.
  let hasCurve = false;
  for (const position of positions) {
    const { contract, size } = position;
    if (!counts(position, perpetual)) continue;
    const price = priceOf(contract, prices);
    if (contract.isOption && size > 0) bought += leastLossOf(contract, size, price);
    else additions += Math.max(least, additionOf(contract, size, price));
    hasCurve ||= contract.isOption && size > 0 && (contract as Series).changes.marginForEveryMove;
  }
  const sampled = worstLossOf(sumLosses(positions, perpetual, prices, hasCurve ? curve : undefined), 1);
  return Math.max(bought, sampled, hasCurve ? peakLossOf(curve) : 0) + additions;
}

/** Bought options can hedge each other in every scenario, and still lose their time value or cost the fund its discount (X99). */
function leastLossOf(contract: Contract, size: number, price: Price): number {
  if (!contract.isOption || size <= 0) return 0;
  return Math.min(size * price.lotValue, margin.rateCeil(size * (price as SeriesPrice).forward * contract.listing.tickValue, SOLD_PPM));
}

const priceOf = (contract: Contract, prices: Prices): Price => (prices === "price" ? contract.price : contract.watched);

/** For what the scenarios miss: 1 % of the forward of sold options, and m/2 of futures and perpetuals. X152: of the strike if that is more. */
function additionOf(contract: Contract, size: number, price: Price): number {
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
  const loss = Math.max(leastLossOf(contract, sign, price), worstLossOf(lotLossesOf(contract, price), sign));
  const maintenance = loss + additionOf(contract, sign, price);
  return Math.max(1, initialFor(maintenance) + surchargeOf(contract, sign, margin.initialPpmAt(contract, contract.longs)));
}

/** Of the open buys or the open sells, without the lots that would only close the position. */
function orderMarginOf({ contract, size, buys, sells }: Held): number {
  const bought = buys - margin.reducibleOf(size, false);
  const sold = sells - margin.reducibleOf(size, true);
  return Math.max(bought > 0 ? bought * lotMarginOf(contract, false) : 0, sold > 0 ? sold * lotMarginOf(contract, true) : 0);
}
