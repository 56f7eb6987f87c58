/** X316: a second implementation of an auction's prices in a perpetual, and of who leaves when a trade fails. */

import type { FillEvent, GoneEvent, MarketEvent } from "../../../../types/markets/market_event.ts";
import { type MarketConditions, ORDER_ID_MAX } from "../../../../types/markets/markets.ts";
import { LARGE_EXIT_PERCENT, LARGE_EXIT_UNITS } from "../../../markets/limits.ts";
import { allows, type Book, describeOrder, isLiquidation, isSent, keyOf, type Order, otherSide, totalSize } from "./book.ts";
import { isActive, type Observed, type OutcomeCheck, type Setting, type Step } from "./observed.ts";

type Offer = Pick<Order, "side" | "price" | "size">;

export function auctionPrices({ reach }: Setting): OutcomeCheck {
  return function* (observed) {
    for (const step of observed.steps) {
      /** The prices that the auction can have found, given its trades so far. */
      let found: readonly number[] | undefined;
      let hasRunOut = false;
      for (const { event, book, at } of step.before.book.replay(step.events)) {
        if (event.type !== "fill" || event.taker !== "both" || book.find(event.buyer) === undefined) continue;
        reach("X316 auction trade");
        const bid = book.best("buy") as Order;
        const ask = book.best("sell") as Order;
        const isBest = keyOf(bid) === keyOf(event.buyer) && keyOf(ask) === keyOf(event.seller);
        const nearest = Math.min(Math.max(step.conditions.reference, ask.price), bid.price);
        found ??= possiblePrices(step, book, at);
        const expected = found.map((price) => {
          if (!allows(bid, price) || !allows(ask, price)) return [nearest];
          const loser = price < step.conditions.reference ? ask : bid;
          return reduceOnlyFlags(loser, step, observed).map((isReduceOnly) => (isReduceOnly ? nearest : price));
        });
        const isOrdinary: boolean = !hasRunOut && isBest && expected.flat().includes(event.price);
        if (!isOrdinary && isLargeExit(event, { ...step, book }, observed)) {
          hasRunOut = true;
          continue;
        }
        if (hasRunOut) yield `${describeFill(event)} after it has run out`;
        if (!isBest) yield `${describeFill(event)} passes a better order`;
        if (!expected.flat().includes(event.price))
          yield `${describeFill(event)}; the orders that could trade give ${expected.flat().join(" or ")}`;
        found = found.filter((_, index) => expected[index]?.includes(event.price));
        if (!found.includes(event.price)) reach("X316 second price");
      }
    }
  };
}

/** X319: whether the auction is still due, and this trade is a large exit's with a large order, as near the mark as their limits allow. */
function isLargeExit({ buyer, seller, price }: FillEvent, step: Step, observed: Observed): boolean {
  const { auction, reference } = step.conditions;
  const bid = step.book.find(buyer);
  const ask = step.book.find(seller);
  if (bid === undefined || ask === undefined || auction === undefined || auction.atMs > observed.timeMs) return false;
  if (Math.min(bid.size, ask.size) * reference * step.contract.tickValue < LARGE_EXIT_UNITS * step.unit) return false;
  if (100 * Math.abs(price - reference) > LARGE_EXIT_PERCENT * reference) return false;
  const hasExit = [bid, ask].some((order) => reduceOnlyFlags(order, step, observed).includes(true));
  return hasExit && ask.price <= bid.price && price === Math.min(Math.max(reference, ask.price), bid.price);
}

/** X318: whether an order is reduce-only. No event tells that of a trigger that has fired in this block, so both are possible. */
function reduceOnlyFlags(order: Order, { before }: Step, { operations }: Observed): boolean[] {
  if (isLiquidation(order)) return [true];
  const placed = operations.flatMap(({ operation, subaccount, result }) =>
    subaccount === order.subaccount && operation.type === "place" && operation.id === order.id && result === "ok" ? operation : [],
  );
  const terms = placed.at(-1) ?? before.book.find(order);
  return terms === undefined && isSent(order) ? [true, false] : [terms?.isReduceOnly === true];
}

const describeFill = ({ market, size, price }: FillEvent): string => `the auction of market ${market} trades ${size} lots at ${price}`;

/** `book` is that before the first trade, which is the event `at`. No event tells whether an order that ended just before it failed in
 *  the screening or at its trade. Such an order may have led to the mark, but to no other price. */
function possiblePrices({ book: after, events, contract, conditions }: Step, book: Book, at: number): number[] {
  const sizes = screenedSizes(after, events.slice(at));
  const offers: Offer[] = book.orders.map((order) => ({ ...order, size: sizes.get(keyOf(order)) ?? order.size }));
  const { openInterest, openInterestMax, mark } = contract;
  // Open interest before the auction differs from the present one by at most this.
  const traded = totalSize(events.filter((event) => event.type === "fill"));
  const { price, volume } = clear(offers, conditions);
  if (openInterest - traded + volume > openInterestMax) return [mark];
  for (const event of events.slice(0, at).reverse()) {
    if (event.type !== "gone") break;
    offers.push(event);
  }
  const mayRaiseRate = 2 * (openInterest + traded + clear(offers, conditions).volume) >= openInterestMax;
  return mayRaiseRate ? [price, mark] : [price];
}

/** Screening cuts a reduce-only order without an event, so its size is the next one that is seen. */
function screenedSizes(after: Book, events: readonly MarketEvent[]): ReadonlyMap<string, number> {
  const sizes = new Map(after.orders.map((order) => [keyOf(order), order.size]));
  for (const event of events.toReversed()) {
    if (event.type === "gone") sizes.set(keyOf(event), event.size);
    if (event.type === "fill") for (const party of [event.buyer, event.seller]) sizes.set(keyOf(party), party.left + event.size);
  }
  return sizes;
}

/** X71, step 2, by trying each price at which anything changes. */
function clear(offers: readonly Offer[], { low, high, reference }: MarketConditions): Readonly<Record<"price" | "volume", number>> {
  const limits = [...new Set(offers.map(({ price }) => price))];
  const prices = [low, high, reference, ...limits.flatMap((price) => [price - 1, price, price + 1])];
  const ranked = prices
    .filter((price) => low <= price && price <= high)
    .map((price) => {
      const demand = totalSize(offers.filter((offer) => offer.side === "buy" && allows(offer, price)));
      const supply = totalSize(offers.filter((offer) => offer.side === "sell" && allows(offer, price)));
      return { price, volume: Math.min(demand, supply), surplus: Math.abs(demand - supply), distance: Math.abs(price - reference) };
    });
  ranked.sort(
    (left, right) =>
      right.volume - left.volume || left.surplus - right.surplus || left.distance - right.distance || left.price - right.price,
  );
  return ranked[0] ?? { price: 0, volume: 0 };
}

/** An order that lacks nothing itself leaves an auction only if it reaches further beyond the mark than its counterpart. */
export function failedTrades({ reach }: Setting): OutcomeCheck {
  return function* (observed) {
    for (const step of observed.steps) {
      const { contract, before, events } = step;
      if (before.conditions.auction === undefined || !isActive(contract) || contract.isTickTooCoarse) continue;
      for (const { event, book } of before.book.replay(events)) {
        if (event.type !== "gone" || event.why !== "money" || !isFunded(event, { ...step, book }, observed)) continue;
        reach("X316 funded order ends");
        const other = book.best(otherSide(event.side));
        const further = other && allows(event, other.price) && (event.price + other.price > 2 * contract.mark ? "buy" : "sell");
        if (further !== event.side)
          yield `the funded ${describeOrder(event)} at ${event.price} ends against ${other?.price ?? "nothing"} at a mark of ${contract.mark}`;
      }
    }
  };
}

/** Whether its account was unchanged in this block, and has twice the notional of its positions and of its orders on this side. */
function isFunded(order: GoneEvent, { contract, before, book, unit }: Step, observed: Observed): boolean {
  const { subaccount, id, side, price, size } = order;
  const placed = observed.operations.flatMap(({ operation, subaccount: slot }) =>
    slot === subaccount && operation.type === "place" && operation.id === id ? operation : [],
  );
  const terms = [before.book.find(order) ?? [], placed].flat();
  const mayOpen = !isSent(order) && (id >= ORDER_ID_MAX || (terms.length > 0 && !terms.some(({ isReduceOnly }) => isReduceOnly)));
  if (!mayOpen || book.find(order) === undefined) return false;
  if (price * size * contract.tickValue < observed.markets.parameters.orderUnitsMin * unit) return false;
  if (observed.fills.some(({ buyer, seller }) => buyer.subaccount === subaccount || seller.subaccount === subaccount)) return false;
  const owner = observed.markets.subaccountAt(subaccount)?.owner;
  if (observed.marginEvents.some((event) => "owner" in event && event.owner === owner)) return false;
  const health = observed.plainHealthOf(subaccount);
  const lots = totalSize(book.orders.filter((each) => each.subaccount === subaccount && each.side === side));
  return health !== undefined && health.equity - health.initial >= 2 * (health.value + lots * contract.mark * contract.tickValue);
}
