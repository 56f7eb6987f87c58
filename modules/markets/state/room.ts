/** X26, X74, X132: what matching may still do in a block, and in the market whose step is running. */

import type { Changes } from "../../../types/revisions.ts";
import type { MarketLimits } from "../limits.ts";

export class Room {
  trades = 0;
  forcedTrades = 0;
  /** The resting orders that failing fillOrKill orders may scan. */
  vainLooks = 0;
  /** The resting orders that takers and auctions may cancel. */
  cancels = 0;
  /** What trades that need no room (X71, X74) may weigh beyond 1 each. */
  freeWeight = 0;
  marketTrades = 0;
  /** One for each order that has arrived in the market. They are used before the block's. */
  marketCancels = 0;

  beginBlock(limits: MarketLimits, { boundedTrading }: Changes): void {
    this.trades = limits.tradesMax;
    this.freeWeight = limits.tradesMax;
    this.forcedTrades = limits.forcedTradesMax;
    this.vainLooks = limits.vainLooksMax;
    this.cancels = boundedTrading ? limits.endsMax : Number.POSITIVE_INFINITY;
  }

  get tradesLeft(): number {
    return Math.max(0, Math.min(this.trades, this.marketTrades));
  }

  get cancelsLeft(): number {
    return this.marketCancels + this.cancels;
  }

  useTrades(count: number): void {
    this.trades -= count;
    this.marketTrades -= count;
  }

  /** Returns false if none is left. Otherwise it uses `count`, or all that are left. */
  useCancels(count: number): boolean {
    if (this.cancelsLeft === 0) return false;
    const own = Math.min(count, this.marketCancels);
    this.marketCancels -= own;
    this.cancels = Math.max(0, this.cancels - (count - own));
    return true;
  }

  /** For a taker. A forced order falls back on the room of forced trades, so that others cannot stop liquidations by using up the cancels. */
  useTakersCancels(count: number, isForced: boolean): boolean {
    if (this.useCancels(count)) return true;
    if (!isForced || this.forcedTrades <= 0) return false;
    this.forcedTrades -= count;
    return true;
  }

  copy(): Room {
    return Object.assign(new Room(), this);
  }
}
