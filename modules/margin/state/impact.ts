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
  #hasRunOut = false;
  /** By side, the accounts whose orders had rested and did not count. */
  readonly #idle: { readonly market: number; readonly slots: ReadonlySet<number> }[] = [];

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
    const idle = new Set<number>();
    this.#idle.push({ market, slots: idle });
    let [missing, ticks, left] = [side.lots, 0n, this.#left + limits.impactOwnWork];
    for (const order of markets.restingOrders(market, isSell)) {
      const { subaccount, flags, price } = order;
      if (missing === 0 || beyond(price) <= 0) break;
      if (left <= 0) {
        this.#hasRunOut = true;
        break;
      }
      left--;
      if (order.isDead || block.timeMs - order.restedMs < IMPACT_REST_MS) continue;
      if (order.size * price * listing.tickValue < least || refused.has(subaccount)) {
        idle.add(subaccount);
        continue;
      }
      const account = accounts[subaccount] as Account;
      left -= IMPACT_ASK_WORK + valuationWorkOf(account);
      const before = counted.get(subaccount) ?? 0;
      const wanted = before + Math.min(missing, order.size);
      const covered = this.#fills.covered(account, contract, flags, price, wanted);
      const lots = covered > before && order.isAllowed(covered) ? covered - before : 0;
      if (before + lots < wanted) for (const set of [refused, idle]) set.add(subaccount);
      counted.set(subaccount, before + lots);
      missing -= lots;
      ticks += BigInt(lots) * BigInt(beyond(price));
    }
    // X143
    context.work.block.count(this.#left + limits.impactOwnWork - left);
    this.#left = Math.max(0, Math.min(this.#left, left));
    return ticks;
  }

  /** Once a side has run out of work. So the same orders, in whichever contract, cannot use up that of the next second. */
  endIdleOrders(): void {
    if (!this.#hasRunOut) return;
    this.#store.flush();
    for (const { market, slots } of this.#idle)
      for (const slot of slots) this.#store.context.markets.endOrders(slot, market, GONE_REASONS.money);
  }
}
