/** X121, X127, X130: a subaccount's loss counts in one quote asset, and what a fill does to them. */

import { EVENT_TAKERS } from "../../../types/markets/market_event.ts";
import { type FillSide, ORDER_FLAGS, type PendingFill } from "../../markets/state/service.ts";
import { bounded } from "./numbers.ts";
import { RoundTrips } from "./round_trips.ts";

/** How the fills of one market's step are counted. */
export interface Valuation {
  /** The contract's mark. It is 0 where an order's references count instead: in spot, and before `everyFillCounts`. */
  mark: number;
  readonly countsRebates: boolean;
  readonly countsCrossing: boolean;
}

/** X546: the lots that one side has traded in the step of a spot market, and what they were paid with or sold for, after fees. */
class Turnover {
  lots = 0;
  value = 0;

  copy({ lots, value }: Turnover): void {
    this.lots = lots;
    this.value = value;
  }

  add({ price, size, tickValue }: PendingFill, signedFee: number): void {
    this.lots += size;
    this.value = bounded(this.value + price * size * tickValue + signedFee);
  }
}

export class Counts {
  net = 0;
  gross = 0;
  trips = 0;
  own = 0;
  /** X540: the lots that it has bought in this step's contract, less those that it has sold. */
  lots = 0;
  /** Of the step's market, if that is a spot market. */
  readonly market = new RoundTrips();
  readonly bought = new Turnover();
  readonly sold = new Turnover();

  /** What X68 limits. */
  get loss(): number {
    return Math.max(this.trips, this.gross - Math.floor(this.trips / 4));
  }

  copy(other: Counts, { isContract }: PendingFill): void {
    this.net = other.net;
    this.gross = other.gross;
    this.trips = other.trips;
    this.own = other.own;
    this.lots = other.lots;
    if (isContract) return;
    this.market.copy(other.market);
    this.bought.copy(other.bought);
    this.sold.copy(other.sold);
  }

  /** `sign` is 1 for the buyer, and -1 for the seller. */
  add(sign: number, side: FillSide, fill: PendingFill, { mark, countsRebates, countsCrossing }: Valuation): void {
    const { flags } = side;
    if ((flags & ORDER_FLAGS.forced) !== 0) return;
    const { isContract, taker } = fill;
    const provenBefore = isContract ? this.gross : this.trips;
    // The rebate of a wash trade is withheld after this count, so it would hide a loss (X124).
    const fee = countsRebates ? side.fee : Math.max(0, side.fee);
    if (mark === 0) this.#addAgainstReferences(sign, side, fill, fee);
    else {
      this.addLoss(bounded((fill.price - mark) * sign * fill.size * fill.tickValue) + fee);
      this.lots += sign * fill.size;
    }
    if (countsCrossing) this.trips = bounded(this.trips + crossingLossOf(sign, fill));
    const proven = isContract ? this.gross : this.trips;
    const isTaker = taker === EVENT_TAKERS.both || taker === (sign > 0 ? EVENT_TAKERS.buy : EVENT_TAKERS.sell);
    const isOwn = isTaker && (flags & ORDER_FLAGS.triggered) === 0;
    this.own = Math.max(0, Math.min(this.own + (isOwn ? proven - provenBefore : 0), proven));
  }

  /** For a contract. A gain is negative. */
  addLoss(loss: number): void {
    this.net = bounded(this.net + loss);
    this.gross = Math.max(0, this.net);
  }

  #addAgainstReferences(sign: number, { limit, reference, bookReference }: FillSide, fill: PendingFill, fee: number): void {
    const { price, isContract } = fill;
    const tickLoss = sign * fill.size * fill.tickValue;
    const net = reference === 0 ? 0 : bounded((price - reference) * tickLoss) + fee;
    const isBeyondBook = reference !== 0 && sign * (limit - bookReference) > 0;
    let gross = isBeyondBook ? Math.max(0, bounded((price - bookReference) * tickLoss) + fee) : 0;
    if (!isContract) {
      const before = this.market.loss;
      (sign > 0 ? this.bought : this.sold).add(fill, sign * fee);
      gross = Math.max(gross, this.market.trade(sign, fill, fee));
      this.trips = Math.max(0, bounded(this.trips + this.market.loss - before));
    }
    if (net < 0 || sign * (limit - reference) > 0) this.net = bounded(this.net + net);
    this.gross = Math.max(0, Math.min(this.gross + gross, this.net));
  }
}

/** X547: what a spot maker pays beyond the best price of the other side before this block. `sign` is 1 for the buyer. */
export function crossingLossOf(sign: number, { isContract, taker, previousBid, previousAsk, price, size, tickValue }: PendingFill): number {
  if (isContract || taker !== (sign > 0 ? EVENT_TAKERS.sell : EVENT_TAKERS.buy)) return 0;
  const best = sign > 0 ? previousAsk : previousBid;
  return best === 0 ? 0 : Math.max(0, bounded(sign * (price - best) * size * tickValue));
}
