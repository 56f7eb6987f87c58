/** X24, X80: the price at which the sealed takers of a block trade with each other, and which of them do. Reads only. */

import type { NodeList } from "../../../../ledger/tables/hash_batch.ts";
import { ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { hasMidpointByDepth } from "../../../../types/markets/versions.ts";
import { lotsBetterThan } from "../earlier/midpoint.ts";
import { isWithin, type MarketStep } from "./market_step.ts";
import type { OrderBook } from "./order_book.ts";

/** `buyers` and `sellers` are positions in the list of sealed takers, ascending. */
export interface Midpoint {
  readonly price: number;
  readonly buyers: readonly number[];
  readonly sellers: readonly number[];
}

/** Undefined: there is no midpoint. */
export function findMidpoint(step: MarketStep, sealed: NodeList): Midpoint | undefined {
  if (sealed.count < 2) return undefined;
  const { book, market } = step;
  const isByDepth = hasMidpointByDepth(step.state.version);
  const bid = book.best(market, false);
  const ask = book.best(market, true);
  const buyers: number[] = [];
  const sellers: number[] = [];
  let buying = 0;
  let selling = 0;
  for (let index = 0; index < sealed.count; index++) {
    const order = sealed.items[index] as number;
    if ((step.flagsOf(order) & ORDER_OPTIONS.fillOrKill) !== 0) continue;
    const isSell = step.isSell(order);
    // An order that only joins its side of the book must not raise the size, and so the depth that the midpoint needs.
    if (isSell ? step.priceOf(order) >= ask : step.priceOf(order) <= bid) continue;
    (isSell ? sellers : buyers).push(index);
    if (isSell) selling += step.sizeOf(order);
    else buying += step.sizeOf(order);
  }
  const size = Math.min(buying, selling);
  if (size === 0) return undefined;
  const [low, high] = isByDepth ? [priceReaching(step, false, size), priceReaching(step, true, size)] : [bid, ask];
  if (low === 0 || high - low < 2) return undefined;
  const price = Math.floor((low + high) / 2);
  const takingPart = (positions: readonly number[], isSell: boolean): readonly number[] => {
    const better = step.state.changes.midpointBeatsBook
      ? lotsBetterOnAverage(step, { isSell: !isSell, midpoint: price, edge: isSell ? low : high })
      : lotsBetterThan(step, !isSell, price);
    return positions.filter((index) => {
      const order = sealed.items[index] as number;
      return isWithin(isSell, price, step.priceOf(order)) && step.sizeOf(order) > better;
    });
  };
  return { price, buyers: takingPart(buyers, false), sellers: takingPart(sellers, true) };
}

/** X79: halfway between the best prices, or the only one; 0 for an empty book. */
export function midpointOf(book: OrderBook, market: number): number {
  const bid = book.best(market, false);
  const ask = book.best(market, true);
  return bid === 0 || ask === 0 ? bid + ask : Math.floor((bid + ask) / 2);
}

/** The price at which a side of the book adds up to `size`; 0 if it does not within the levels that count. */
function priceReaching({ book, market, state }: MarketStep, isSell: boolean, size: number): number {
  let lots = 0;
  let price = book.best(market, isSell);
  for (let level = 0; price !== 0 && level < state.limits.midpointLevelsMax; level++) {
    lots += book.totalAt(market, isSell, price).size;
    if (lots >= size) return price;
    price = book.worse(market, isSell, price);
  }
  return 0;
}

/** The greatest size whose mean price on this side of the book is better for a taker than the midpoint. `edge` is the side's price that
 *  gave the midpoint. It counts as unlimited, so no further level is read. */
function lotsBetterOnAverage(
  { book, market }: MarketStep,
  { isSell, midpoint, edge }: { readonly isSell: boolean; readonly midpoint: number; readonly edge: number },
): number {
  let lots = 0;
  let saved = 0n;
  for (let price = book.best(market, isSell); ; price = book.worse(market, isSell, price)) {
    const excess = BigInt(isSell ? price - midpoint : midpoint - price);
    if (lots === 0 && excess >= 0n) return 0;
    const { size } = book.totalAt(market, isSell, price);
    const left = saved - excess * BigInt(size);
    if (price === edge || left <= 0n) return lots + Number((saved - 1n) / excess);
    lots += size;
    saved = left;
  }
}
