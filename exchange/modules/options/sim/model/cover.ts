/** Covered series in the model (X440 to X442, X448): it adds up every payoff anew at each price that can be the worst. */

import { abs, divideUp, equityOf, lotNotionalOf, lotsMaxOf, max, min, reducibleOf, sum } from "../../../margin/sim/model/amounts.ts";
import type { Account, Contract, CoveredFill, Position } from "../../../margin/sim/model/store.ts";
import { intrinsicOf, type Model, termsOf } from "./store.ts";

const expiryOf = ({ contract }: Pick<Position, "contract">): string =>
  `${termsOf(contract).perpetual.market} ${termsOf(contract).expiryMs}`;

const pricesOf = (positions: readonly Position[]): bigint[] => [
  0n,
  ...positions.flatMap(({ contract }) => [termsOf(contract).strike, termsOf(contract).ceiling as bigint]),
];

const payoffAt = (positions: readonly Position[], price: bigint): bigint =>
  sum(
    positions,
    ({ contract, size }) => size * contract.tickValue * (contract.status === "settling" ? contract.mark : intrinsicOf(contract, price)),
  );

export function coverOf({ cash, positions }: Account): bigint {
  const expiries = [...Map.groupBy(positions, expiryOf).values()];
  return cash + sum(expiries, (held) => min(...pricesOf(held).map((price) => payoffAt(held, price))));
}

export const lockedOf = (model: Model, account: Account): bigint =>
  equityOf(account) -
  coverOf(account) +
  reserveOf(account.positions) +
  sum(account.positions, (each) => abs(each.size) * lotReserveOf(model, each.contract) + ordersLossOf(model, each));

export function stands(model: Model, after: Account, { series, longs, closed, loss }: CoveredFill): boolean {
  const perLot = (contract: Contract): bigint => lotReserveOf(model, contract, (each) => (each === series ? longs : each.longs));
  const isExempt = closed > 0n && loss <= closed * perLot(series);
  const forLots = isExempt ? 0n : sum(after.positions, ({ contract, size }) => abs(size) * perLot(contract));
  return coverOf(after) >= reserveOf(after.positions) + forLots;
}

function lotReserveOf({ margin, limits }: Model, contract: Contract, longsOf = (each: Contract): bigint => each.longs): bigint {
  const open = sum(margin.store.series, (each) => (each.pool === contract.pool ? longsOf(each) * lotNotionalOf(each) : 0n));
  return open > limits.unreservedMax ? divideUp(2n * lotNotionalOf(contract), 100n) : 0n;
}

/** @public Whether so many more open lots could trade at the mark, or would only close the position. */
export function covers(model: Model, account: Account, position: Position, order: Record<"direction" | "lots", bigint>): boolean {
  const { contract } = position;
  const { direction } = order;
  const lots = position[direction > 0n ? "buys" : "sells"] + order.lots;
  const others = account.positions.filter((each) => each.contract !== contract);
  const all = [...others, position];
  if (coverOf(account) < reserveOf(all)) {
    model.reach("X441 no cover for another position");
    return false;
  }
  const own = all.filter((each) => expiryOf(each) === expiryOf(position));
  const kept = sum(all, (each) => abs(each.size) * lotReserveOf(model, each.contract)) + sum(others, (each) => ordersLossOf(model, each));
  const beside = coverOf({ ...account, positions: all.filter((each) => !own.includes(each)) }) - reserveOf(all) - kept;
  const isBorne = (price: bigint): boolean => {
    const gain = lots * (gainOf(contract, direction, price) - lotReserveOf(model, contract));
    return gain >= 0n || beside + payoffAt(own, price) + gain >= 0n;
  };
  const isCovered =
    lots <= reducibleOf(position, direction) ||
    (lots <= lotsMaxOf(contract) && pricesOf(own.filter((each) => each === position || each.size !== 0n)).every(isBorne));
  if (!isCovered) model.reach("X442 order refused");
  return isCovered;
}

const reserveOf = (positions: readonly Position[]): bigint => sum(positions, ({ contract }) => 10n * contract.pool.unit);

/** Of one lot that trades at the mark. */
const gainOf = (contract: Contract, direction: bigint, price: bigint): bigint =>
  direction * (intrinsicOf(contract, price) - contract.mark) * contract.tickValue;

function ordersLossOf(model: Model, position: Position): bigint {
  const lossOf = (direction: bigint, open: bigint): bigint =>
    max(0n, open - reducibleOf(position, direction)) *
    (lotReserveOf(model, position.contract) - min(...pricesOf([position]).map((price) => gainOf(position.contract, direction, price))));
  return max(lossOf(1n, position.buys), lossOf(-1n, position.sells));
}
