/** Positions that pass to a willing taker without the book: a share of an account below h = 2/3 (X44), and lots of a fund (X45).
 *  Each has a plan, which only reads, so that priority admission and the operation decide alike (FE7). */

import { COUNTED_PREMIUMS_MAX, DISCOUNT_SECONDS, SHARE_UNITS_MIN } from "../limits.ts";
import { WHOLE_SHARE_PPM } from "../wire/contracts.ts";
import { addCash, changePosition } from "./bookings.ts";
import { debtInitialMargin } from "./collateral.ts";
import type { MarginError } from "./context.ts";
import { lacksCredit, payablePartOf } from "./credit.ts";
import { doubtfulLossOf } from "./doubtful_loss.ts";
import { emitClosed } from "./events.ts";
import { checkExposure } from "./exposure.ts";
import { mulDivFloor, PPM } from "./numbers.ts";
import { endStaleOrders } from "./orders.ts";
import { mayHold } from "./products.ts";
import { checkLoss } from "./profits.ts";
import type { Account, Contract, Leg, Position } from "./records.ts";
import type { Store } from "./store.ts";
import {
  debtOf,
  discountOf,
  eligibleEquityOf,
  equityOf,
  initialMargin,
  initialOf,
  isOpenToTakeover,
  maintenanceMargin,
  maintenanceOf,
  positionsMaintenanceOf,
  type Target,
  worstCaseLots,
} from "./valuation.ts";

export interface Takeover {
  readonly taker: Account;
  readonly account: Account;
  /** As the taker trades them. */
  readonly legs: readonly Leg[];
  /** Of the legs at the marks. */
  readonly value: number;
  readonly equity: number;
}

export type Parties = Target & Pick<Takeover, "taker">;

export interface FundSale extends Leg {
  readonly taker: Account;
  readonly price: number;
  readonly value: number;
}

/** The taker gets a share of the active positions at the marks. Its reward is the same part of the account's equity as it takes of the
 *  maintenance margin. A backstop may take only some `positions` (X153). Call `Store.updateActivity` first. */
export function planTakeover(
  store: Store,
  parties: Parties,
  sharePpm: number,
  positions: readonly Position[] = parties.account.positions,
): Takeover | MarginError {
  const { taker, account } = parties;
  if (taker === account) return "sameSubaccount";
  if (taker.pool !== account.pool) return "wrongAsset";
  if (!isOpenToTakeover(parties)) return "notOpenToTakeover";
  const legs: Leg[] = [];
  let value = 0;
  let relief = 0;
  for (const { contract, size } of positions) {
    const lots = contract.isActive ? Math.sign(size) * mulDivFloor(Math.abs(size), sharePpm, PPM) : 0;
    if (lots === 0) continue;
    legs.push({ contract, lots });
    value += Math.abs(lots) * contract.notional;
    relief += maintenanceMargin(contract, size) - maintenanceMargin(contract, size - lots);
  }
  if (sharePpm !== WHOLE_SHARE_PPM && value < SHARE_UNITS_MIN * account.pool.unit) return "badShare";
  if (account.rules !== undefined) {
    const given = legs.map(({ contract, lots }) => ({ contract, lots: -lots }));
    relief = positionsMaintenanceOf(account) - account.rules.maintenanceOf(account, given, "price");
    // X98: the share would only remove a hedge.
    if (relief <= 0) return "notOpenToTakeover";
  }
  // X157: from h = 2/3 on, the owner keeps the rest.
  const reward = Math.min(mulDivFloor(equityOf(account), relief, maintenanceOf(account)), mulDivFloor(relief, 2, 3));
  const equity = payablePartOf(store, account, reward);
  return findTakerError(store, taker, legs, equity) ?? { taker, account, legs, value, equity };
}

export function takeOver(store: Store, { taker, account, legs, value, equity }: Takeover): void {
  checkExposure(store, taker);
  for (const { contract, lots } of legs) {
    const { mark } = contract.price;
    changePosition(store, account, contract, -lots, mark);
    changePosition(store, taker, contract, lots, mark);
    emitClosed(store, account, { why: "takeover", market: contract.market, lots: -lots, price: mark, grains: 0 });
    emitTaken(store, { taker, contract, lots, price: mark });
  }
  store.context.markets.countOutflow(account.slot, account.pool.asset, Math.max(0, equity), { isForced: true });
  addCash(store, account, -equity);
  addCash(store, taker, equity);
  store.journal.passOn(account, equity);
  checkLoss(store, account);
  store.editPool(account.pool);
  account.pool.takenOver++;
  const { owner, subaccount } = store.keyOf(taker);
  store.context.emit.takenOver({ ...store.keyOf(account), taker: owner, takerSubaccount: subaccount, value, equity });
  for (const { contract, lots } of legs) {
    endStaleOrders(store, account, contract, -lots);
    endStaleOrders(store, taker, contract, lots);
  }
}

/** The notional of these positions, as the minimum of a share counts it. */
export function notionalOf(positions: readonly Position[]): number {
  let value = 0;
  for (const { contract, size } of positions) value += Math.abs(size) * contract.notional;
  return value;
}

/** X153: what these lots count for in offers and in a fund's discount. Worthless options would otherwise use both up for free. */
export function countedValueOf({ context }: Store, { isOption, notional, price }: Contract, lots: number): number {
  const isByPremium = isOption && lots > 0 && context.changes.optionsCountByPremium;
  return Math.abs(lots) * (isByPremium ? Math.min(notional, COUNTED_PREMIUMS_MAX * price.lotValue) : notional);
}

export function countedSumOf(store: Store, positions: readonly Position[]): number {
  let value = 0;
  for (const { contract, size } of positions) value += countedValueOf(store, contract, size);
  return value;
}

/** Updates a fund's aged notional, which grows by a fifth of its notional in each second in which it offers its positions (X154). */
export function ageFund(store: Store, fund: Account, { isSelected }: { readonly isSelected: boolean }): void {
  if (!store.context.changes.growingDiscount || (!isSelected && fund.agedNotional === 0)) return;
  const value = countedSumOf(store, fund.positions);
  const aged = Math.min(value, fund.agedNotional + (isSelected ? Math.ceil(value / DISCOUNT_SECONDS) : 0));
  store.sideTables.setAgedNotional(fund, aged);
}

/** How many ticks from the mark a fund sells: the whole discount · aged notional / notional (X45, X154). */
export function fundDiscountOf(store: Store, contract: Contract): number {
  if (!store.context.changes.growingDiscount) return discountOf(contract);
  const { positions, agedNotional: aged } = store.fundOf(contract);
  const value = countedSumOf(store, positions);
  return aged >= value ? discountOf(contract) : mulDivFloor(discountOf(contract), aged, value);
}

/** X45: the lots that a fund can sell at its discount. */
export function lotsForSale(store: Store, contract: Contract): number {
  const fund = store.fundOf(contract);
  const lots = Math.abs(fund.positionIn(contract)?.size ?? 0);
  const lotDiscount = fundDiscountOf(store, contract) * contract.listing.tickValue;
  return lotDiscount === 0 ? lots : Math.min(lots, Math.floor(Math.max(0, equityOf(fund) - contract.perpetual.floor) / lotDiscount));
}

export function planFundSale(store: Store, taker: Account, contract: Contract, sizeMax: number): FundSale | MarginError {
  const size = Math.min(sizeMax, lotsForSale(store, contract));
  if (size === 0) return "fundCannotSell";
  const sign = Math.sign(store.fundOf(contract).positionIn(contract)?.size ?? 0);
  const discount = fundDiscountOf(store, contract);
  const { mark } = contract.price;
  const lots = sign * size;
  const sale = { taker, contract, lots, price: mark - sign * discount, value: countedValueOf(store, contract, lots) };
  return findTakerError(store, taker, [sale], size * discount * contract.listing.tickValue) ?? sale;
}

export function sellFromFund(store: Store, sale: FundSale): void {
  const { taker, contract, lots, price } = sale;
  checkExposure(store, taker);
  changePosition(store, store.fundOf(contract), contract, -lots, price);
  changePosition(store, taker, contract, lots, price);
  emitTaken(store, sale);
  endStaleOrders(store, taker, contract, lots);
}

/** Paused, or above its loss limit. A close always passes that limit, so new positions would let it lose without end (X68). */
export const mayOnlyReduce = ({ context: { markets, changes } }: Store, { slot, pool }: Account): boolean =>
  markets.pausedTillMsOf(slot) > markets.deadlineTimeMs() ||
  (changes.takeoversWithinLossLimit && markets.guarding.isAboveLossLimit(slot, pool.asset));

/** A taker must not be held back by the guards or hold another product, and needs room and initial margin. `gain` is the equity that
 *  comes with the legs. */
function findTakerError(store: Store, taker: Account, legs: readonly Leg[], gain: number): MarginError | undefined {
  if (mayOnlyReduce(store, taker)) return "noRight";
  if (!legs.every(({ contract }) => mayHold(store, taker, contract))) return "otherProduct";
  const { changes } = store.context;
  if (changes.boundedPools && lacksCredit(taker, changes, { legs, equity: equityOf(taker) + gain })) return "marginTooLow";
  const equity = eligibleEquityOf(taker) - doubtfulLossOf(store, taker);
  const rules = taker.rules ?? legs.find(({ contract }) => contract.rules !== undefined)?.contract.rules;
  if (rules !== undefined) {
    const opened = legs.filter(({ contract }) => taker.positionIn(contract) === undefined).length;
    const isCovered = equity + gain >= rules.initialOf(taker, legs, "withOrders") + debtInitialMargin(debtOf(taker));
    return store.findRoomError(taker, opened) ?? rules.findPortfolioError(taker) ?? (isCovered ? undefined : "marginTooLow");
  }
  let initial = initialOf(taker);
  let opened = 0;
  for (const { contract, lots } of legs) {
    const position = taker.positionIn(contract);
    if (position === undefined) opened++;
    else initial -= initialMargin(contract, worstCaseLots(position));
    initial += initialMargin(contract, position === undefined ? Math.abs(lots) : worstCaseLots(position, lots));
  }
  return store.findRoomError(taker, opened) ?? (equity + gain < initial ? "marginTooLow" : undefined);
}

export function emitTaken(store: Store, { taker, contract, lots, price }: Omit<FundSale, "value">): void {
  const side = lots < 0 ? "sell" : "buy";
  store.journal.describe(taker, "taken");
  store.context.emit.positionTaken({ ...store.keyOf(taker), side, market: contract.market, size: Math.abs(lots), price });
}
