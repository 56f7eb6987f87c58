/** Continuous trading of version 2 in the model (X73, X74, X77, X79, X80). Shares no code with `state/`. */

import type { Side } from "../../../../types/markets/terms.ts";
import { mayMeet, pairAtMidpoint, slidPrice, tradeWithBook, whyCancelled, whyNotAll } from "./model_matching.ts";
import { least } from "./model_prices.ts";
import type { ModelOrder } from "./model_records.ts";
import { allows, type ModelStep, otherSide, placeOf, sizeOf } from "./model_step.ts";

export function matchContinuously(step: ModelStep): void {
  const { makers, takers } = step.arrivals();
  const { state } = step.market;
  for (const order of makers) {
    if (state === "cancelsOnly") step.end(order, "marketClosed");
    else step.rest(order);
  }
  if (state === "open") {
    meetAtMidpoint(takers, step);
    for (const given of takers) {
      const taker = step.current(given);
      if (taker !== undefined) take(taker, step);
    }
  } else for (const order of takers) step.end(order, "marketClosed");
  slide(makers, step);
  for (const order of step.arrivals().takers) step.rest(order);
}

/** Sealed takers trade with each other at the midpoint by depth (X80). */
function meetAtMidpoint(takers: readonly ModelOrder[], step: ModelStep): void {
  const isBetterThanBook = (order: ModelOrder): boolean => {
    const best = step.first(order.side);
    return best === undefined || !allows(best, order.price);
  };
  const candidates = takers.filter((order) => mayMeet(order) && isBetterThanBook(order));
  const wantedBy = (side: Side): bigint => sizeOf(candidates.filter((order) => order.side === side));
  const size = least(wantedBy("buy"), wantedBy("sell"));
  if (size === 0n) return;
  const bid = priceWithDepth("buy", size, step);
  const ask = priceWithDepth("sell", size, step);
  if (bid === undefined || ask === undefined || ask - bid < 2n) return;
  const price = (bid + ask) / 2n;
  const betterFor = ({ side }: ModelOrder): bigint =>
    sizeOf(step.queue(otherSide(side)).filter((order) => order.price !== price && allows(order, price)));
  const prefersBook = (order: ModelOrder): boolean => {
    if (!step.model.changes.midpointBeatsBook) return order.size <= betterFor(order);
    return order.side === "buy" ? valueInBook(order, ask, step) < price * order.size : valueInBook(order, bid, step) > price * order.size;
  };
  const willing = candidates.filter((order) => allows(order, price) && !prefersBook(order));
  pairAtMidpoint(willing, step, { price, needsCapacity: false });
}

/** The sum of the prices of a taker's lots in the book, if none were worse than `edge`. */
function valueInBook({ side, size }: ModelOrder, edge: bigint, step: ModelStep): bigint {
  let missing = size;
  let value = 0n;
  for (const order of step.queue(otherSide(side)).filter((each) => allows(each, edge))) {
    const lots = least(missing, order.size);
    value += lots * order.price;
    missing -= lots;
  }
  return value + missing * edge;
}

/** The price at which a side of the book adds up to `size`. */
function priceWithDepth(side: Side, size: bigint, step: ModelStep): bigint | undefined {
  const levels = [...Map.groupBy(step.queue(side), ({ price }) => price)].slice(0, step.model.limits.midpointLevelsMax);
  let sum = 0n;
  for (const [price, orders] of levels) {
    sum += sizeOf(orders);
    if (sum >= size) return price;
  }
  return undefined;
}

function take(given: ModelOrder, step: ModelStep): void {
  const whyNot = given.mode === "fillOrKill" ? whyNotAll(given, step, { bound: given.price, tradesMax: step.capacity + 1 }) : undefined;
  if (whyNot !== undefined) return whyNot === "room" ? step.end(given, whyNot) : leave(given, step);
  let hasTraded = false;
  for (let taker = step.current(given); taker !== undefined; taker = step.current(given)) {
    const met = step.metBy(taker);
    if (met === undefined) return leave(taker, step);
    const why = whyCancelled(met, taker, step);
    if (why !== undefined) {
      if (step.cancel(met, why)) continue;
      return waitForAuction(taker, step);
    }
    if (hasTraded && step.capacity === 0) return step.end(taker, "room");
    if (hasTraded) step.useCapacity();
    hasTraded = true;
    tradeWithBook(taker, met, step);
    const left = step.current(met);
    if (left !== undefined && step.isTooSmall(left)) step.end(left, "money");
  }
}

/** A limit order that the block cannot clear the way for stays open, and rests once the makers have slid (X251). */
function waitForAuction(taker: ModelOrder, step: ModelStep): void {
  const { model, market } = step;
  if (!model.changes.prepaidRemovals || taker.mode !== "limit") return step.end(taker, "room");
  if (model.orders.all().length > 2 * model.limits.ordersMax) return step.end(taker, "room");
  if (step.isTooSmall(taker)) return step.end(taker, "money");
  if (model.marketOf(market).auctionAtMs !== 0) return;
  model.changeMarket(market, { auctionAtMs: model.timeMs });
  model.reportMarket(market);
}

/** What becomes of a taker that finds nothing more. */
function leave(taker: ModelOrder, step: ModelStep): void {
  if (taker.mode !== "limit") step.end(taker, taker.isClamped && step.first(otherSide(taker.side)) !== undefined ? "band" : "unfilled");
  else if (step.isTooSmall(taker)) step.end(taker, "money");
  else step.rest(taker);
}

/** The makers that still cross after the takers return, slide or end (X79). */
function slide(makers: readonly ModelOrder[], step: ModelStep): void {
  const present = { bid: step.first("buy")?.price ?? 0n, ask: step.first("sell")?.price ?? 0n };
  const { bid, ask } = step.prices.bid + step.prices.ask === 0n ? present : step.prices;
  const midpoint = bid !== 0n && ask !== 0n ? (bid + ask) / 2n : bid + ask;
  const beyond = ({ side, price }: ModelOrder): number => Number(side === "buy" ? price - midpoint : midpoint - price);
  const crossing = makers.flatMap((order) => step.current(order) ?? []).filter((order) => step.metBy(order) !== undefined);
  for (const { name } of crossing) step.absent.add(name);
  for (const order of crossing.sort((one, other) => beyond(one) - beyond(other) || placeOf(one) - placeOf(other))) {
    step.absent.delete(order.name);
    const met = step.metBy(order);
    if (met === undefined) continue;
    const price = slidPrice(order, met);
    if (price === undefined) step.end(order, "wouldTake");
    else if (step.isTooSmall({ price, size: order.size })) step.end(order, "money");
    else step.rest(order, price);
  }
}
