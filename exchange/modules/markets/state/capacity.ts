/** X26, X74, X132, X140, X250: what matching may still do in a block, and in the market whose step is running. */

import type { Changes } from "../../../../types/revisions.ts";
import { CONTRACT_TRADE_WORK, type MarketLimits, ORDER_END_WORK, REMOVALS_PER_END, SPOT_TRADE_WORK, WEIGHT_WORK } from "../limits.ts";

/** X140: an order in a contract takes twice as long to end. */
const CANCEL_WORK = 2 * ORDER_END_WORK;

export class Capacity {
  trades = 0;
  forcedTrades = 0;
  /** The resting orders that failing fillOrKill orders may scan. */
  failedScansLeft = 0;
  /** The resting orders that takers and auctions may cancel. */
  cancels = 0;
  /** What trades that need no capacity (X71, X74) may weigh beyond 1 each. */
  freeWeight = 0;
  marketTrades = 0;
  /** Those that the market's new orders have brought. They are used before the block's. */
  marketCancels = 0;
  /** X140: what is left of the block's work for trades and auctions, and what a trade takes in this market. */
  work = 0;
  tradeWork = 0;

  /** `work` is what the block has left. `hasSale`: a module has sent a forced sale in a spot market. */
  beginBlock(
    limits: MarketLimits,
    { boundedTrading, prepaidRemovals, salesWithoutContracts }: Changes,
    { work, hasContracts, hasSale }: { readonly work: number; readonly hasContracts: boolean; readonly hasSale: boolean },
  ): void {
    const mayForce = hasContracts || (hasSale && salesWithoutContracts);
    const share = (countMax: number, part: number, each: number): number => Math.min(countMax, Math.ceil((part * work) / each));
    this.trades = limits.tradesMax;
    this.freeWeight = hasContracts ? share(limits.tradesMax, 1 / 4, WEIGHT_WORK) : 0;
    this.forcedTrades = mayForce ? share(limits.forcedTradesMax, 1 / 4, CONTRACT_TRADE_WORK) : 0;
    this.failedScansLeft = share(limits.failedScansMax, 1, 1);
    if (prepaidRemovals) this.cancels = share(REMOVALS_PER_END * limits.endsMax, 1 / 4, CANCEL_WORK);
    else this.cancels = boundedTrading ? share(limits.endsMax, 1 / 8, CANCEL_WORK) : Number.POSITIVE_INFINITY;
  }

  /** `work` is what the block has left. */
  beginMarket(limits: MarketLimits, { work, isContract }: { readonly work: number; readonly isContract: boolean }): void {
    this.marketTrades = limits.marketTradesMax;
    this.tradeWork = isContract ? CONTRACT_TRADE_WORK : SPOT_TRADE_WORK;
    this.work = Math.min(work, 2 ** 48) - this.#kept;
  }

  /** X140: the block's work that this capacity stands for. A step has used the difference between its beginning and its end. */
  get allWork(): number {
    return this.work + this.#kept;
  }

  get #kept(): number {
    const cancels = Number.isFinite(this.cancels) ? this.cancels : 0;
    return CONTRACT_TRADE_WORK * this.forcedTrades + WEIGHT_WORK * this.freeWeight + CANCEL_WORK * cancels;
  }

  get tradesLeft(): number {
    return Math.max(0, Math.min(this.trades, this.marketTrades, Math.ceil(this.work / this.tradeWork)));
  }

  get cancelsLeft(): number {
    return this.marketCancels + this.cancels;
  }

  useTrades(count: number): void {
    this.trades -= count;
    this.marketTrades -= count;
    this.useWorkOfTrades(count);
  }

  useWorkOfTrades(count: number): void {
    this.work -= count * this.tradeWork;
  }

  /** X250: uses one removal, or returns false if none is left. `extraWork` is what valuing large accounts adds to it. A new order has paid
   *  for that, so it counts only against the block's removals. */
  useRemoval(extraWork = 0): boolean {
    if (this.cancelsLeft === 0) return false;
    if (this.marketCancels > 0) this.marketCancels--;
    else this.cancels = Math.max(0, this.cancels - 1 - extraWork / CANCEL_WORK);
    return true;
  }

  copy(): Capacity {
    return Object.assign(new Capacity(), this);
  }
}
