/** X71 in the model: a market's step while it is in auction. The band plays no part, because all orders of a spot market lie within it
 *  (X82). Shares no code with `state/`. */

import type { Side } from "../../../../types/markets/terms.ts";
import { greatest, least, PRICE_HIGHEST } from "./model_prices.ts";
import type { ModelOrder } from "./model_records.ts";
import { allows, type ModelStep, sizeOf } from "./model_step.ts";

export function matchInAuction(step: ModelStep): void {
  const { model, market } = step;
  const entered = enter(step);
  if (market.state !== "open" || market.auctionAtMs > model.timeMs) return;
  if (!cancelIneligible(step)) return;
  const price = findPrice(step);
  if (price !== undefined && !tradeAt(price, entered, step)) return;
  const unfilled = step.orders().filter(({ mode }) => mode === "immediateOrCancel");
  for (const order of unfilled.sort((one, other) => one.slot - other.slot)) if (!step.cancel(order, "unfilled")) return;
  if (market.batchMs !== 0) model.changeMarket(market, { auctionAtMs: model.timeMs + market.batchMs });
  else {
    model.changeMarket(market, { auctionAtMs: 0 });
    model.reportMarket(market);
  }
}

/** Returns how many orders rest. */
function enter(step: ModelStep): number {
  const { makers, takers } = step.arrivals();
  const { state } = step.market;
  if (state !== "open") {
    for (const order of makers) {
      if (state === "cancelsOnly") step.end(order, "marketClosed");
      else step.rest(order);
    }
    for (const order of takers) step.end(order, "marketClosed");
    return 0;
  }
  for (const order of takers) if (order.mode === "fillOrKill") step.end(order, "unfilled");
  const entering = step.inOrderOfEntry([...makers, ...takers.filter(({ mode }) => mode !== "fillOrKill")]);
  for (const order of entering) step.rest(order);
  return entering.length;
}

/** Walks both sides as far as they could trade. Returns false if a cancel found no capacity (X132). */
function cancelIneligible(step: ModelStep): boolean {
  const stuck: Side[] = [];
  const queues = { buy: step.queue("buy"), sell: step.queue("sell") };
  const arrive = (side: Side): { readonly price: bigint; size: bigint } | undefined => {
    for (let order = queues[side].shift(); order !== undefined; order = queues[side].shift()) {
      const why = step.whyIneligible(order);
      if (why === undefined) return { price: order.price, size: order.size };
      if (step.cancel(order, why)) continue;
      stuck.push(side);
      break;
    }
    return undefined;
  };
  let buy = arrive("buy");
  let sale = arrive("sell");
  while (buy !== undefined && sale !== undefined && buy.price >= sale.price) {
    const size = least(buy.size, sale.size);
    buy.size -= size;
    sale.size -= size;
    if (buy.size === 0n) buy = arrive("buy");
    if (sale.size === 0n) sale = arrive("sell");
  }
  return stuck.length === 0;
}

/** Demand and supply change only at a limit, so the best price is at or beside a limit, or at the reference. */
function findPrice(step: ModelStep): bigint | undefined {
  const { reference } = step.prices;
  const buys = step.queue("buy");
  const sells = step.queue("sell");
  const highest = buys[0]?.price ?? 0n;
  const lowest = sells[0]?.price ?? PRICE_HIGHEST + 1n;
  const limits = [...buys, ...sells].flatMap(({ price }) => [price - 1n, price, price + 1n]);
  const prices = [...new Set([reference, ...limits])].filter((price) => price >= lowest && price <= highest);
  const distance = (one: bigint, other: bigint): bigint => greatest(one, other) - least(one, other);
  const rated = prices.map((price) => {
    const lotsOf = (orders: readonly ModelOrder[]): bigint => sizeOf(orders.filter((order) => allows(order, price)));
    const demand = lotsOf(buys);
    const supply = lotsOf(sells);
    return { price, volume: least(demand, supply), surplus: distance(demand, supply), distance: distance(price, reference) };
  });
  rated.sort((one, other) =>
    Number(other.volume - one.volume || one.surplus - other.surplus || one.distance - other.distance || one.price - other.price),
  );
  return rated[0]?.price;
}

/** Returns false if a trade found no capacity. */
function tradeAt(price: bigint, entered: number, step: ModelStep): boolean {
  let free = entered;
  let left = step.model.limits.auctionTradesMax;
  let last: readonly ModelOrder[] = [];
  let hasCapacity = true;
  for (;;) {
    const buyer = step.first("buy");
    const seller = step.first("sell");
    if (buyer === undefined || seller === undefined || !allows(buyer, price) || !allows(seller, price)) break;
    hasCapacity = free > 0 || (left > 0 && step.blockCapacity.trades > 0);
    if (!hasCapacity) break;
    if (free > 0) free -= 1;
    else {
      left -= 1;
      step.blockCapacity.trades -= 1;
    }
    step.trade({ buyer, seller, price, taker: "auction" });
    last = [buyer, seller];
  }
  for (const order of last.flatMap((each) => step.current(each) ?? [])) {
    if (order.mode !== "immediateOrCancel" && step.isTooSmall(order)) step.end(order, "money");
  }
  return hasCapacity;
}
