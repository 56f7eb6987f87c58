/** Covered series in the model (X440 to X442): it adds up every payoff anew at each price that can be the worst. */

import { equityOf, lotsMaxOf, max, min, reducibleOf, sum } from "../../../margin/sim/model/amounts.ts";
import type { Account, Contract, Position } from "../../../margin/sim/model/store.ts";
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

export const lockedOf = (account: Account): bigint =>
  equityOf(account) - coverOf(account) + reserveOf(account.positions) + sum(account.positions, ordersLossOf);

/** Whether so many more open lots could trade at the mark, or would only close the position. */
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
  const beside = coverOf({ ...account, positions: all.filter((each) => !own.includes(each)) }) - reserveOf(all) - sum(others, ordersLossOf);
  const isBorne = (price: bigint): boolean => {
    const gain = lots * gainOf(contract, direction, price);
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

function ordersLossOf(position: Position): bigint {
  const lossOf = (direction: bigint, open: bigint): bigint =>
    max(0n, open - reducibleOf(position, direction)) *
    -min(...pricesOf([position]).map((price) => gainOf(position.contract, direction, price)));
  return max(lossOf(1n, position.buys), lossOf(-1n, position.sells));
}
