/** What positions are worth and what margin they need (X30, X35 to X37). Nothing here changes anything. */

import { CAPS_MAX, LOTS_MAX, POSITION_UNITS_MIN } from "../limits.ts";
import { fractionCeil, mulDivFloor, PPM, rateCeil } from "./numbers.ts";
import type { Account, Contract, Position, Price } from "./records.ts";

/** X32: the funding of so many lots, rounded against their holder, for a sum per lot of `whole` + `fraction` / 2^32 grains. */
export const owedFor = (size: number, whole: number, fraction: number): number => size * whole + fractionCeil(size, fraction);

/** The funding that a position has not settled. */
export const owedOf = (position: Position, price: Price): number =>
  owedFor(position.size, price.whole - position.whole, price.fraction - position.fraction);

export const worthOf = (position: Position, price: Price): number => position.size * price.lotValue - owedOf(position, price);

/** X30. */
export function equityOf({ cash, positions }: Account): number {
  let equity = cash;
  for (const position of positions) equity += worthOf(position, position.contract.price);
  return equity;
}

/** Of all its positions at the marks, whatever their side. */
export function grossValueOf({ positions }: Account): number {
  let value = 0;
  for (const { size, contract } of positions) value += Math.abs(size) * contract.price.lotValue;
  return value;
}

/** X37: the initial rate at an open interest of `longs`. */
export function initialPpmAt({ listing, price, pool }: Contract, longs: number): number {
  const { initialPpm, capUnits } = listing;
  const units = Math.ceil((longs * price.lotValue) / pool.unit);
  if (2 * units <= capUnits) return initialPpm;
  return units >= capUnits ? PPM : initialPpm + Math.ceil(((PPM - initialPpm) * (2 * units - capUnits)) / capUnits);
}

/** X37: the cap on open interest in lots. */
export function capLotsOf({ listing, price, pool }: Contract): number {
  return price.mark === 0 ? 0 : Math.min(LOTS_MAX, Math.floor((listing.capUnits * pool.unit) / price.lotValue));
}

/** X90: the largest position that orders may lead to. */
export const lotsMaxOf = ({ price }: Contract): number => Math.min(LOTS_MAX, Math.floor(CAPS_MAX / price.lotValue));

/** X36: the initial margin of so many lots. */
export function needOf(contract: Contract, lots: number, longs = contract.longs): number {
  if (lots === 0) return 0;
  return Math.max(POSITION_UNITS_MIN * contract.pool.unit, rateCeil(lots * contract.price.lotValue, initialPpmAt(contract, longs)));
}

/** X36: the maintenance margin of a position of this size. */
export function keepOf(contract: Contract, size: number, lotValue = contract.price.lotValue): number {
  if (size === 0) return 0;
  return Math.max((POSITION_UNITS_MIN / 2) * contract.pool.unit, rateCeil(Math.abs(size) * lotValue, contract.maintenancePpm));
}

/** X35: the lots that it has if all its buys or all its sells fill, after a change of `lots`. */
export const worstOf = ({ size, buys, sells }: Position, lots = 0): number => Math.max(size + lots + buys, sells - size - lots);

/** X35: with open orders. */
export function initialOf({ positions }: Account): number {
  let initial = 0;
  for (const position of positions) initial += needOf(position.contract, worstOf(position));
  return initial;
}

export function maintenanceOf({ positions }: Account): number {
  let maintenance = 0;
  for (const { contract, size } of positions) maintenance += keepOf(contract, size);
  return maintenance;
}

export const freeMarginOf = (account: Account): number => Math.max(0, equityOf(account) - initialOf(account));

/** How many lots of a position of this size an order can close. */
export const reducibleOf = (size: number, isSell: boolean): number => Math.max(0, isSell ? size : -size);

/** X43, X45: m/2 of the mark, in ticks. */
export const discountOf = (contract: Contract): number => Math.floor((contract.price.mark * contract.maintenancePpm) / (2 * PPM));

/** X43: h in steps of 1/1,024. */
export const rankOf = (equity: number, maintenance: number): number => mulDivFloor(equity, 1_024, maintenance);

/** Call `Store.noteActivity` first. */
export const hasActiveLots = ({ positions }: Account): boolean => positions.some(({ size, contract }) => size !== 0 && contract.isActive);

/** X44. Call `Store.noteActivity` first. */
export const isOpenToTakeover = (account: Account): boolean => 3 * equityOf(account) < 2 * maintenanceOf(account) && hasActiveLots(account);
