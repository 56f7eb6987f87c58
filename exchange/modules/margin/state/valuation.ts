/** What positions are worth and what margin they need (X30, X35 to X37). Nothing here changes anything. */

import type { Changes } from "../../../../types/revisions.ts";
import { CAPS_MAX, LIQUIDATION_SLICES, LOTS_MAX, POSITION_UNITS_MIN, SHARE_UNITS_MIN } from "../limits.ts";
import { MAINTENANCE_TICKS_MIN, maintenanceTicksOf } from "../wire/contracts.ts";
import { collateralValueOf, debtInitialMargin, debtMaintenanceMargin, ineligibleValueOf, suspendedValueOf } from "./collateral.ts";
import { fractionCeil, mulDivFloor, PPM, rateCeil } from "./numbers.ts";
import { type Account, type Contract, type Leg, type Position, type Price, STATUS, type Trigger } from "./records.ts";
import { NO_LEGS } from "./series.ts";

/** An account that may be taken over. X157: only standing offers treat one as overdue. */
export interface Target {
  readonly account: Account;
  readonly isOverdue?: boolean;
}

/** X32: the funding of so many lots, rounded against their holder, for a sum per lot of `whole` + `fraction` / 2^32 scaled base units. */
export const fundingOwedFor = (size: number, whole: number, fraction: number): number => size * whole + fractionCeil(size, fraction);

/** The funding that a position has not settled. */
export const fundingOwedOf = (position: Position, price: Price): number =>
  fundingOwedFor(position.size, price.whole - position.whole, price.fraction - position.fraction);

export const positionValueOf = (position: Position, price: Price): number =>
  position.size * price.lotValue - fundingOwedOf(position, price);

/** Equity is cash plus collateral and positions at the marks, less unpaid funding (X30). */
export function equityOf(account: Account): number {
  const { cash, positions, collateral } = account;
  let equity = collateral === undefined ? cash : cash + collateralValueOf(collateral, "lotValue");
  for (const position of positions) equity += positionValueOf(position, position.contract.price);
  // X440: the marks of a smile can contradict each other, but the account is sure to end with its cover.
  return account.isCovered && !account.isFund ? Math.max(equity, account.rules?.coverOf(account) ?? 0) : equity;
}

/** Equity at the `watched` prices, which are the new marks while those are tested. */
export function watchedEquityOf({ cash, positions, collateral }: Account): number {
  let equity = collateral === undefined ? cash : cash + collateralValueOf(collateral, "watched");
  for (const position of positions) equity += positionValueOf(position, position.contract.watched);
  return equity;
}

/** Debt is max(0, −equity), not counting collateral (X39). */
export const debtOf = (account: Account): number =>
  account.collateral === undefined ? 0 : Math.max(0, collateralValueOf(account.collateral, "lotValue") - equityOf(account));

/** Maintenance margin at the `watched` prices, without that of a debt. */
export function watchedMaintenanceOf(account: Account): number {
  if (account.rules !== undefined) return account.rules.maintenanceOf(account, NO_LEGS, "watched");
  let maintenance = 0;
  for (const { contract, size } of account.positions) maintenance += maintenanceMargin(contract, size, contract.watched.lotValue);
  return maintenance;
}

/** The value of all its positions at the marks, whatever their side. */
export function grossValueOf({ positions }: Account): number {
  let value = 0;
  for (const { size, contract } of positions) value += Math.abs(size) * contract.price.lotValue;
  return value;
}

/** X37, X152: in scaled base units, the open interest that gives a contract its rate, if its own were `longs`. */
export function openInterestValueOf(contract: Contract, longs: number): number {
  if (!contract.isShared) return longs * contract.price.lotValue + contract.seriesValue;
  const { perpetual } = contract;
  return perpetual.longs * perpetual.price.lotValue + perpetual.seriesValue + (longs - contract.longs) * contract.weight;
}

/** The cap that the initial rate follows, which `lowerCap` leaves as it was (X273). */
export const rateCapUnitsOf = ({ perpetual, listing }: Contract): number => perpetual.state.rateCapUnits || listing.capUnits;

/** Whether one tick of the underlying is more than a tenth of the maintenance rate (X272). */
export const isTickTooCoarse = ({ perpetual: { price, maintenancePpm } }: Contract, changes: Changes): boolean =>
  changes.coarseTicksOnlyReduce && price.mark !== 0 && maintenanceTicksOf(price.mark, maintenancePpm) < MAINTENANCE_TICKS_MIN;

/** Orders may only reduce positions without a valid mark (X50), and while the tick is too coarse (X272). */
export const onlyReduces = (contract: Contract, changes: Changes): boolean =>
  contract.status !== STATUS.live || isTickTooCoarse(contract, changes);

/** X37: the initial rate at an open interest of `longs`. From half of the cap on, it rises linearly to 100 %. */
export function initialPpmAt(contract: Contract, longs: number): number {
  const { initialPpm } = contract.listing;
  const capUnits = rateCapUnitsOf(contract);
  const units = Math.ceil(openInterestValueOf(contract, longs) / contract.pool.unit);
  if (2 * units <= capUnits) return initialPpm;
  return units >= capUnits ? PPM : initialPpm + Math.ceil(((PPM - initialPpm) * (2 * units - capUnits)) / capUnits);
}

/** X37: the cap on open interest in lots. */
export function capLotsOf(contract: Contract): number {
  const { listing, price, pool, rules } = contract;
  if (rules !== undefined) return rules.capLotsOf(contract);
  const room = Math.max(0, listing.capUnits * pool.unit - contract.seriesValue);
  return price.mark === 0 ? 0 : Math.min(LOTS_MAX, Math.floor(room / price.lotValue));
}

/** X90: the largest position that orders may lead to. */
export const lotsMaxOf = ({ notional }: Contract): number => Math.min(LOTS_MAX, Math.floor(CAPS_MAX / notional));

/** X36: the initial margin of so many lots. */
export const initialMargin = (contract: Contract, lots: number, longs = contract.longs): number =>
  initialMarginAt(contract, lots, initialPpmAt(contract, longs));

export function initialMarginAt(contract: Contract, lots: number, ratePpm: number): number {
  if (lots === 0) return 0;
  return Math.max(POSITION_UNITS_MIN * contract.pool.unit, rateCeil(lots * contract.price.lotValue, ratePpm));
}

/** X36: the maintenance margin of a position of this size. */
export function maintenanceMargin(contract: Contract, size: number, lotValue = contract.price.lotValue): number {
  if (size === 0) return 0;
  return Math.max((POSITION_UNITS_MIN / 2) * contract.pool.unit, rateCeil(Math.abs(size) * lotValue, contract.maintenancePpm));
}

/** X35: the lots that it has if all its buys or all its sells fill, after a change of `lots`. */
export const worstCaseLots = ({ size, buys, sells }: Position, lots = 0): number => Math.max(size + lots + buys, sells - size - lots);

/** An account's initial margin covers its positions, its open orders and its debt (X35). */
export const initialOf = (account: Account): number => positionsInitialOf(account) + debtInitialMargin(debtOf(account));
/** An account is liquidated if its equity is below this (X36). */
export const maintenanceOf = (account: Account): number => positionsMaintenanceOf(account) + debtMaintenanceMargin(debtOf(account));

export function positionsInitialOf(account: Account): number {
  const { positions, rules } = account;
  if (rules !== undefined) return rules.initialOf(account, NO_LEGS, "withOrders");
  let initial = 0;
  for (const position of positions) initial += initialMargin(position.contract, worstCaseLots(position));
  return initial;
}

export function positionsMaintenanceOf(account: Account): number {
  const { positions, rules } = account;
  if (rules !== undefined) return rules.maintenanceOf(account, NO_LEGS, "price");
  let maintenance = 0;
  for (const { contract, size } of positions) maintenance += maintenanceMargin(contract, size);
  return maintenance;
}

/** Equity without the collateral that backs no new risk, such as one without a valid index (X110). */
export const eligibleEquityOf = (account: Account): number =>
  equityOf(account) - (account.collateral === undefined ? 0 : ineligibleValueOf(account.collateral));

/** The equity that may back an order, which leaves out vouchers of a stopped bridge (BR13). */
export const orderEquityOf = (account: Account): number =>
  equityOf(account) - (account.collateral === undefined ? 0 : suspendedValueOf(account.collateral));

export const freeMarginOf = (account: Account): number => Math.max(0, eligibleEquityOf(account) - initialOf(account));

/** How many lots of a position of this size an order can close. */
export const reducibleOf = (size: number, isSell: boolean): number => Math.max(0, isSell ? size : -size);

/** How many ticks from the mark a liquidation may trade: half the maintenance rate (X43, X45). For an option it is a quarter of the
 *  mark, but at most 0.25 % of the forward (X99). */
export function discountOf({ price, maintenancePpm, isOption, forward }: Contract): number {
  return Math.floor(isOption ? Math.min(price.mark / 4, forward / 400) : (price.mark * maintenancePpm) / (2 * PPM));
}

/** A liquidation order closes a fifth of the position, or 1,000 units if that is more (X43). */
export const liquidationSizeOf = ({ pool, notional }: Contract, lots: number): number =>
  Math.min(lots, Math.max(Math.ceil(lots / LIQUIDATION_SLICES), Math.ceil((SHARE_UNITS_MIN * pool.unit) / notional)));

/** The maintenance margin after a trade that leaves this equity, with that of the debt. */
export function maintenanceAfterTrade(account: Account, leg: Leg, equity: number): number {
  const { rules, collateral } = account;
  const ofDebt = collateral === undefined ? 0 : debtMaintenanceMargin(Math.max(0, collateralValueOf(collateral, "lotValue") - equity));
  if (rules !== undefined) return ofDebt + rules.maintenanceOf(account, [leg], "price");
  const held = account.positionIn(leg.contract)?.size ?? 0;
  return (
    ofDebt + positionsMaintenanceOf(account) - maintenanceMargin(leg.contract, held) + maintenanceMargin(leg.contract, held + leg.lots)
  );
}

/** X155: valuing a large account takes several times the work of an ordinary account. */
export const isLarge = (account: Account): boolean => account.rules !== undefined || valuationWorkOf(account) > 1;

/** X54: the price band is the initial rate, which for an option or a covered future is a share of its forward. */
export function bandPpmOf({ price, listing, isOption, isCovered, forward }: Contract): number {
  return (isOption || isCovered) && price.mark !== 0 ? Math.floor((forward * listing.initialPpm) / price.mark) : listing.initialPpm;
}

/** Health, which is equity / maintenance margin, in steps of 1/1,024 (X43). */
export const healthRankOf = (equity: number, maintenance: number): number => mulDivFloor(equity, 1_024, maintenance);

/** Call `Store.updateActivity` first. */
export const hasActiveLots = ({ positions }: Account): boolean => positions.some(({ size, contract }) => size !== 0 && contract.isActive);

/** An account can be taken over at h < 2/3 (X44), and an overdue portfolio at h < 1 (X157). Call `Store.updateActivity` first. */
export const isOpenToTakeover = ({ account, isOverdue }: Target): boolean =>
  3 * equityOf(account) < (isOverdue ? 3 : 2) * maintenanceOf(account) && hasActiveLots(account);

/** X70: does it fire at or below its price? Otherwise it fires at or above it. */
export const firesOnFall = ({ kind, side }: Pick<Trigger, "kind" | "side">): boolean => (kind === "stop") === (side === "sell");

/** GW4: the work of computing an account's margin once. A portfolio's takes twelve scenarios for each position. */
export const valuationWorkOf = ({ positions, rules }: Account, count = positions.length): number =>
  1 + (count >> (rules === undefined ? 4 : 2));

/** The holders of lots in a contract that `isIncluded` accepts, by slot. */
export function holdersOf(contract: Contract, isIncluded: (position: Position) => boolean): Uint32Array {
  const slots: number[] = [];
  for (const position of contract.holders) if (position.size !== 0 && isIncluded(position)) slots.push(position.account.slot);
  return Uint32Array.from(slots).sort();
}

/** What a position loses if the new marks take effect. */
export const lossOf = (position: Position): number =>
  Math.max(0, positionValueOf(position, position.contract.price) - positionValueOf(position, position.contract.watched));

/** X99: the loss of each position that the gains on its underlying leave. Gains offset losses in the order of the positions. */
export function netLossesOf(positions: readonly Position[], changes: Changes): number[] {
  if (!changes.hedgesOffsetLosses || positions.length === 1) return positions.map(lossOf);
  const gains = new Map<Contract, number>();
  for (const position of positions) {
    const { perpetual, price, watched } = position.contract;
    const gain = positionValueOf(position, watched) - positionValueOf(position, price);
    if (gain > 0) gains.set(perpetual, (gains.get(perpetual) ?? 0) + gain);
  }
  return positions.map((position) => {
    const { perpetual } = position.contract;
    const net = lossOf(position) - (gains.get(perpetual) ?? 0);
    gains.set(perpetual, Math.max(0, -net));
    return Math.max(0, net);
  });
}

/** The lots that cause a position's net loss: ⌈lots · net loss / loss⌉. */
export function unhedgedLotsOf(position: Position, netLoss: number): number {
  const lots = Math.abs(position.size);
  const loss = lossOf(position);
  return netLoss === 0 ? 0 : lots - mulDivFloor(lots, loss - netLoss, loss);
}
