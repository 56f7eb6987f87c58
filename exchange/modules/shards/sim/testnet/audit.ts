/** SH25: compares the makers' orders and money before and after the moves. */

import type { SubaccountAnswer } from "../../../../client/market_answers.ts";
import { totalHoldingsOf } from "../../../../client/shards/holdings.ts";
import { CHURN_ID_FIRST } from "./maker.ts";

/** The makers' subaccounts, in one order. */
type Accounts = readonly Pick<SubaccountAnswer, "holdings" | "shardHoldings" | "orders">[];

/** The orders that were to stay and have ended, changed, or been overtaken at their price. */
export function countLostOrders({ before, after }: { readonly before: Accounts; readonly after: Accounts }): number {
  const placesNow = new Map(stayingOrdersOf(after).map(({ name, place }) => [name, place]));
  let lost = 0;
  for (const queue of Map.groupBy(stayingOrdersOf(before), ({ level }) => level).values()) {
    let firstBehind = Infinity;
    for (const { name } of queue.sort((left, right) => right.place - left.place)) {
      const place = placesNow.get(name) ?? Infinity;
      if (place >= firstBehind) lost++;
      else firstBehind = place;
    }
  }
  return lost;
}

const stayingOrdersOf = (accounts: Accounts) =>
  accounts.flatMap(({ orders }, owner) =>
    orders
      .filter(({ id }) => id < CHURN_ID_FIRST)
      .map(({ market, side, price, id, size, place }) => {
        const level = `${market} ${side} ${price}`;
        return { level, name: `${level} ${owner} ${id} ${size}`, place };
      }),
  );

/** By asset, in scaled base units: what these subaccounts hold on all shards. */
export function moneyOf(accounts: Accounts): ReadonlyMap<number, bigint> {
  const sums = new Map<number, bigint>();
  for (const { asset, free, reserved } of accounts.flatMap(totalHoldingsOf))
    sums.set(asset, (sums.get(asset) ?? 0n) + BigInt(free) + BigInt(reserved));
  return sums;
}
