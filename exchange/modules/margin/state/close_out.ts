/** Which lots of an account pass to the funds when it cannot pay its loss at the new marks (X400, X401). Nothing here changes anything. */

import { CLOSE_OUT_UNITS_MIN } from "../limits.ts";
import { mulDivFloor, sumOf } from "./numbers.ts";
import type { Position } from "./records.ts";
import { notionalOf } from "./takeovers.ts";
import { fundingOwedFor, positionValueOf } from "./valuation.ts";

/** The lots that pass, without a sign, and the money that goes with them. A position that is not named stays. */
export interface CloseOut {
  readonly lots: ReadonlyMap<Position, number>;
  readonly grains: number;
}

/** The positions on one underlying, and what they lose together. */
interface Underlying {
  readonly positions: readonly Position[];
  readonly loss: number;
}

/** More than the rounding of funding can change in what the rest of one position loses. */
const ROUNDING_GRAINS = 3;

/** Chooses lots that lose the net loss of all `positions`, so that the others lose nothing together. The account can pay `payable`, which
 *  is less than that net loss. The funds then bear the difference, and no more. */
export function planCloseOut(positions: readonly Position[], payable: number): CloseOut {
  const whole = new Map<Position, number>();
  /** `grains` is below 0 if the lots that stay lose more than the account can pay. */
  const closeOutWith = (share: ReadonlyMap<Position, number> = new Map()): CloseOut => {
    const lots = new Map([...whole, ...share]);
    const keptGain = sumOf(positions.map((position) => keptGainOf(position, lots.get(position) ?? 0)));
    return { lots, grains: payable + Math.min(0, keptGain) };
  };
  let netLoss = -sumOf(positions.map(gainOf));
  for (const underlying of underlyingsOf(positions)) {
    if (netLoss <= 0) break;
    if (underlying.loss > netLoss) {
      const loss = Math.max(netLoss, leastLossOf(underlying));
      const fewer = closeOutWith(shareOf(underlying, loss, "down"));
      return fewer.grains >= 0 ? fewer : closeOutWith(shareOf(underlying, loss + ROUNDING_GRAINS * underlying.positions.length, "up"));
    }
    for (const position of underlying.positions) whole.set(position, Math.abs(position.size));
    netLoss -= underlying.loss;
  }
  return closeOutWith();
}

const gainOf = (position: Position): number =>
  positionValueOf(position, position.contract.watched) - positionValueOf(position, position.contract.price);

/** What a position gains at the new marks without these lots. Closing any settles its funding, which then rounds anew. */
function keptGainOf(position: Position, closed: number): number {
  if (closed === 0) return gainOf(position);
  const { price, watched } = position.contract;
  const size = position.size - Math.sign(position.size) * closed;
  return size * (watched.lotValue - price.lotValue) - fundingOwedFor(size, watched.whole - price.whole, watched.fraction - price.fraction);
}

/** The greatest loss first, and of equal ones that with the first position. */
const underlyingsOf = (all: readonly Position[]): Underlying[] =>
  [...Map.groupBy(all, ({ contract }) => contract.perpetual).values()]
    .map((positions) => ({ positions, loss: -sumOf(positions.map(gainOf)) }))
    .sort((left, right) => right.loss - left.loss);

/** X401: the loss of the least share. Without it, a close hedge could be bankrupt by one lot in every second, and hold up the marks. */
function leastLossOf({ positions, loss }: Underlying): number {
  const notional = notionalOf(positions);
  const least = CLOSE_OUT_UNITS_MIN * positions.length * (positions[0] as Position).account.pool.unit;
  return least >= notional ? loss : mulDivFloor(loss, least, notional);
}

/** The same share of each position, in whole lots that together lose at most `wanted` ("down") or at least that ("up"). */
function shareOf({ positions, loss }: Underlying, wanted: number, rounding: "down" | "up"): Map<Position, number> {
  const part = Math.min(wanted, loss);
  const lotsOf = (position: Position): number => {
    const lots = Math.abs(position.size);
    const roundsUp = gainOf(position) < 0 ? rounding === "up" : rounding === "down";
    return roundsUp ? lots - mulDivFloor(lots, loss - part, loss) : mulDivFloor(lots, part, loss);
  };
  return new Map(positions.map((position) => [position, lotsOf(position)]));
}
