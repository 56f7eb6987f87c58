/** The orders that set the premium in the model (X162). */

import { divideUp, rulesOf } from "./amounts.ts";
import { orderRules } from "./orders.ts";
import type { Account, Contract, Model } from "./store.ts";

/** Of one second: the shared work that is left, and whose orders end if a side has run out. */
export interface Reading {
  shared: number;
  hasRunOut: boolean;
  readonly ending: { readonly slot: number; readonly market: number }[];
}

/** The sum, over the best lots that count, of how far they lie beyond the mark. Negative for asks. */
export function premiumTicksOf(model: Model, contract: Contract, given: { mark: bigint; isSell: boolean; reading: Reading }): bigint {
  const { context, limits, store } = model;
  const { market, tickValue, pool } = contract;
  const { mark, isSell, reading } = given;
  const orders = [...context.markets.restingOrders(market, isSell)].filter(({ price }) => (isSell ? price < mark : price > mark));
  const counted: { readonly slot: number; readonly lots: number; readonly price: number; readonly isCut: boolean }[] = [];
  const lotsOf = (found: typeof counted): number => found.reduce((total, { lots }) => total + lots, 0);
  const wanted = Number(divideUp(10_000n * pool.unit, mark * tickValue));
  const idle: number[] = [];
  const ticksOf = (price: number): number => (price - Number(mark)) * (isSell ? -1 : 1);
  /** Those that were looked at and not yet asked. */
  const seen: typeof orders = [];
  let work = 0;
  while (orders.length + seen.length > 0 && lotsOf(counted) < wanted) {
    if (work >= reading.shared + limits.impactOwnWork) {
      model.reach("X162 work runs out");
      reading.hasRunOut = true;
      break;
    }
    seen.sort((left, right) => ticksOf(right.rested.price) - ticksOf(left.rested.price));
    const [order] = seen;
    const [next] = orders;
    if (next !== undefined && (order === undefined || ticksOf(next.price) > ticksOf(order.rested.price))) {
      work += 1;
      orders.shift();
      if (next.rested.size === 0) model.reach("X162 order has not rested");
      else if (!next.isDead && ticksOf(next.rested.price) > 0) seen.push(next);
      continue;
    }
    const { subaccount: slot, price, size, flags, rested, isAllowed } = seen.shift() as (typeof seen)[number];
    const own = counted.filter((each) => each.slot === slot);
    const isSmall = BigInt(size) * BigInt(price) * tickValue < BigInt(context.markets.parameters.orderUnitsMin) * pool.unit;
    if (isSmall) idle.push(slot);
    if (isSmall || own.some(({ isCut }) => isCut)) continue;
    const account = store.accountAt(slot) as Account;
    work += 9 + Math.floor(account.positions.length / (rulesOf(account) === undefined ? 16 : 4));
    const asked = Math.min(rested.size, wanted - lotsOf(counted));
    const covered = orderRules(model).covered(slot, market, flags, price, lotsOf(own) + asked);
    const lots = covered > lotsOf(own) && isAllowed(covered) ? covered - lotsOf(own) : 0;
    model.reach(lots < asked ? "X162 order could not trade" : "X162 order counts");
    if (lots < asked) idle.push(slot);
    counted.push({ slot, lots, price: rested.price, isCut: lots < asked });
  }
  for (const slot of new Set(idle)) reading.ending.push({ slot, market });
  reading.shared -= Math.min(reading.shared, Math.max(0, work - limits.impactOwnWork));
  return counted.reduce((total, { lots, price }) => total + BigInt(lots) * (BigInt(price) - mark), 0n);
}
