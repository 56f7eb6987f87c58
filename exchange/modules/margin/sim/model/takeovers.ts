/** Takeovers of accounts (X44) and purchases from a fund (X45) in the model, for operations and backstops alike. */

import * as amounts from "./amounts.ts";
import { abs, equityOf, MILLION, maintenanceOf, min, positionOf, sum, withLots } from "./amounts.ts";
import { change, endReducers, moveCash, reportClosed, sideOf } from "./changes.ts";
import { isOtherProduct } from "./products.ts";
import { noteLoss } from "./profits.ts";
import { checkExposure, doubtfulLossOf } from "./spare_margin.ts";
import type { Account, Contract, Model, Result } from "./store.ts";

/** What an offer counts for the lots that were taken, or why nothing was. */
export type Taken = bigint | Exclude<Result, "ok">;

interface Part {
  readonly contract: Contract;
  /** What the taker gets: negative for a short position. */
  readonly lots: bigint;
}

/** X157: `isOverdue` only for standing offers. */
export interface Parties {
  readonly taker: Account;
  readonly target: Account;
  readonly isOverdue?: boolean;
}

export const isOpenToTakeover = (model: Model, account: Account, isOverdue = false): boolean =>
  (isOverdue ? amounts.isBelowMaintenance(account) : 3n * equityOf(account) < 2n * maintenanceOf(account)) &&
  amounts.activePositionsOf(model, account).length > 0;

export function takeOver(
  model: Model,
  { taker, target, isOverdue }: Parties,
  share: bigint,
  positions = amounts.activePositionsOf(model, target),
): Taken {
  const { pool } = target;
  if (taker === target) return "sameSubaccount";
  if (taker.pool !== pool) return "wrongAsset";
  if (!isOpenToTakeover(model, target, isOverdue)) return "notOpenToTakeover";
  const parts = positions.map(({ contract, size }) => ({ contract, lots: (size * share) / MILLION })).filter(({ lots }) => lots !== 0n);
  const value = sum(parts, ({ contract, lots }) => abs(lots) * amounts.lotNotionalOf(contract));
  if (share < MILLION && value < 1_000n * pool.unit) return "badShare";
  const rest = parts.reduce((account, { contract, lots }) => withLots(account, contract, -lots), target);
  if (amounts.rulesOf(target) !== undefined && maintenanceOf(rest) >= maintenanceOf(target)) return "notOpenToTakeover";
  const relief = maintenanceOf(target) - maintenanceOf(rest);
  const equity = isOpenToTakeover(model, target) ? (equityOf(target) * relief) / maintenanceOf(target) : (2n * relief) / 3n;
  const refusal = findRefusal(model, taker, parts, equity);
  if (refusal !== undefined) return refusal;
  checkExposure(model, taker);
  model.reach(share < MILLION ? "X44 a share" : "X44 everything");
  if (parts.some(({ contract }) => contract.series !== undefined)) model.reach("X98 series taken over");
  for (const part of parts) {
    const { contract, lots } = part;
    change(model, target, contract, { lots: -lots, price: contract.mark });
    change(model, taker, contract, { lots, price: contract.mark });
    reportClosed(model, target, contract, { lots: -lots, why: "takeover" });
    reportTaken(model, taker, part, contract.mark);
  }
  moveCash(model, { from: target, to: taker }, equity);
  noteLoss(model, target);
  model.store.set(pool, { takenOver: pool.takenOver + 1n });
  model.context.emit.takenOver({ ...target.id, takerSubaccount: taker.id.subaccount, taker: taker.id.owner, value, equity });
  for (const { contract, lots } of parts) {
    endReducers(model, target, contract, -lots);
    endReducers(model, taker, contract, lots);
  }
  return sum(parts, ({ contract, lots }) => amounts.countedOf(model, [{ contract, size: lots }]));
}

/** A fund's discount grows with the aged share of its notional (X154). */
export function fundDiscountOf(model: Model, contract: Contract): bigint {
  const value = amounts.countedOf(model, contract.fund.positions);
  const whole = amounts.discountOf(contract);
  return model.context.changes.growingDiscount && value > 0n ? (whole * min(value, contract.fund.agedNotional)) / value : whole;
}

/** The lots that the fund can sell. */
export function saleableOf(model: Model, contract: Contract): bigint {
  const lots = abs(positionOf(contract.fund, contract).size);
  const loss = fundDiscountOf(model, contract) * contract.tickValue;
  return loss === 0n ? lots : min(lots, amounts.aboveFloorOf(contract) / loss);
}

export function takeFromFund(model: Model, taker: Account, contract: Contract, wanted: bigint): Taken {
  if (wanted === 0n) return "badAmount";
  const count = min(wanted, saleableOf(model, contract));
  const { size } = positionOf(contract.fund, contract);
  if (count < min(wanted, abs(size))) model.reach("X45 floor cuts a sale");
  if (count === 0n) return "fundCannotSell";
  const direction = size > 0n ? 1n : -1n;
  const part = { contract, lots: direction * count };
  const discount = fundDiscountOf(model, contract);
  const refusal = findRefusal(model, taker, [part], count * discount * contract.tickValue);
  if (refusal !== undefined) return refusal;
  if (contract.series !== undefined) model.reach("X99 fund sells a series");
  const price = contract.mark - direction * discount;
  checkExposure(model, taker);
  change(model, contract.fund, contract, { lots: -part.lots, price });
  change(model, taker, contract, { lots: part.lots, price });
  reportTaken(model, taker, part, price);
  endReducers(model, taker, contract, part.lots);
  return amounts.countedOf(model, [{ contract, size: part.lots }]);
}

function findRefusal(model: Model, taker: Account, parts: readonly Part[], gain: bigint): Exclude<Result, "ok"> | undefined {
  if (parts.some(({ contract }) => isOtherProduct(model, taker, contract))) return "otherProduct";
  const after = parts.reduce((account, { contract, lots }) => withLots(account, contract, lots), taker);
  const added = after.positions.length - taker.positions.length;
  if (added > 0 && !amounts.mayHold(model, taker, added)) return "tooManyPositions";
  if (added > 0 && model.store.positionCount + added > model.limits.positionsMax) return "noRoom";
  const needed = amounts.initialOf(after) + doubtfulLossOf(model, taker);
  return amounts.rulesOf(after)?.findPortfolioError(taker) ?? (equityOf(taker) + gain < needed ? "marginTooLow" : undefined);
}

function reportTaken({ context }: Model, { id }: Account, { contract, lots }: Part, price: bigint): void {
  context.emit.positionTaken({ ...id, side: sideOf(lots), market: contract.market, size: Number(abs(lots)), price: Number(price) });
}
