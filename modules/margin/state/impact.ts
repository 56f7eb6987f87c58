/** X162: the premium from the orders that have rested and could trade. One reading serves all contracts of a second, and bounds their work. */

import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { IMPACT_ASK_WORK, IMPACT_REST_MS } from "../limits.ts";
import { Fills } from "./fills.ts";
import type { Account, Contract } from "./records.ts";
import type { Store } from "./store.ts";
import { valuationWorkOf } from "./valuation.ts";

export class ImpactReading {
  readonly #store: Store;
  #fills: Fills | undefined;
  /** The work that is left of what all contracts share. */
  #left: number;
  /** The orders that could not trade, on the sides whose work ran out. */
  readonly #refused: { readonly slot: number; readonly market: number }[] = [];

  constructor(store: Store) {
    this.#store = store;
    this.#left = store.limits.impactSharedWork;
  }

  /** The sum of the ticks by which the best `lots` of a side that count lie beyond the mark. */
  ticksBeyond(contract: Contract, side: { readonly isSell: boolean; readonly mark: number; readonly lots: number }): bigint {
    const { context, accounts, limits } = this.#store;
    const { markets, block } = context;
    const { market, listing, pool } = contract;
    const { isSell, mark } = side;
    const beyond = (price: number): number => (isSell ? mark - price : price - mark);
    const best = markets.best(market, isSell);
    if (best === 0 || beyond(best) <= 0) return 0n;
    this.#fills ??= new Fills(this.#store);
    const least = markets.parameters.orderUnitsMin * pool.unit;
    const counted = new Map<number, number>();
    const refused = new Set<number>();
    let [missing, ticks, left] = [side.lots, 0n, this.#left + limits.impactOwnWork];
    for (const order of markets.restingOrders(market, isSell)) {
      const { subaccount, flags, price } = order;
      if (missing === 0 || beyond(price) <= 0) break;
      if (left <= 0) {
        for (const slot of refused) this.#refused.push({ slot, market });
        break;
      }
      left--;
      if (order.isDead || block.timeMs - order.restedMs < IMPACT_REST_MS) continue;
      if (order.size * price * listing.tickValue < least || refused.has(subaccount)) continue;
      const account = accounts[subaccount] as Account;
      left -= IMPACT_ASK_WORK + valuationWorkOf(account);
      const before = counted.get(subaccount) ?? 0;
      const wanted = before + Math.min(missing, order.size);
      const covered = this.#fills.covered(account, contract, flags, price, wanted);
      const lots = covered > before && order.isAllowed(covered) ? covered - before : 0;
      if (before + lots < wanted) refused.add(subaccount);
      counted.set(subaccount, before + lots);
      missing -= lots;
      ticks += BigInt(lots) * BigInt(beyond(price));
    }
    this.#left = Math.max(0, Math.min(this.#left, left));
    return ticks;
  }

  /** So the same orders cannot use up the work of the next second. */
  endRefused(): void {
    for (const { slot, market } of this.#refused) {
      this.#store.flush();
      this.#store.context.markets.endOrders(slot, market, GONE_REASONS.money);
    }
  }
}
