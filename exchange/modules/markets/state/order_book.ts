/** X6: the resting orders by price and time priority. The book is derived from the order records and is never hashed. It is updated only
 *  after the transactions of a block, so a rollback never touches it. It keeps a total for each price level, so reading a level takes
 *  constant time. */

import { grow } from "./order_lists.ts";
import { PriceTrees } from "./price_trees.ts";

/** The index of a price level in the arrays below; 0 is none. */
type Level = number;

export class OrderBook {
  readonly #trees = new PriceTrees();
  /** By market and side (2 · market + 1 for sell): the root of the price tree, the number of resting orders, and the best price. */
  readonly #roots: number[] = [];
  readonly #counts: number[] = [];
  readonly #best: number[] = [];
  /** By order: its neighbours in the queue, and its level. Queues are circular, so the first order links to the last. */
  #next = new Uint32Array(1_024);
  #previous = new Uint32Array(1_024);
  #levels = new Uint32Array(1_024);
  /** By level: the first order (or the next free level), the number of orders, the total size, the price and the side. */
  #first = new Uint32Array(256);
  #orders = new Uint32Array(256);
  #lots = new Float64Array(256);
  #prices = new Uint32Array(256);
  #sides = new Uint32Array(256);
  /** By level: whether it is in `#changed`. */
  #isChanged = new Uint32Array(256);
  /** X61: the levels that changed since `forgetChanges`, as triples of level, side and price. A level that was emptied and filled again
   *  appears twice. */
  readonly #changed: number[] = [];
  #levelCount = 1;
  #freeLevel: Level = 0;

  /** The highest bid or the lowest ask; 0 if the side is empty. */
  best(market: number, isSell: boolean): number {
    return this.#best[sideOf(market, isSell)] ?? 0;
  }

  /** The next worse price after one that has orders; 0 if there is none. */
  worse(market: number, isSell: boolean, price: number): number {
    return this.#trees.next(this.#rootOf(market, isSell), price, isSell);
  }

  /** The first order at a price; 0 if there is none. */
  first(market: number, isSell: boolean, price: number): number {
    return this.#first[this.#levelAt(market, isSell, price)] as number;
  }

  /** The next order in the queue. The last order is followed by the first. */
  behind(order: number): number {
    return this.#next[order] as number;
  }

  /** The totals of a price level. */
  totalAt(market: number, isSell: boolean, price: number): { readonly size: number; readonly orders: number } {
    const level = this.#levelAt(market, isSell, price);
    return { size: this.#lots[level] as number, orders: this.#orders[level] as number };
  }

  /** The number of resting orders on a side. */
  countOf(market: number, isSell: boolean): number {
    return this.#counts[sideOf(market, isSell)] ?? 0;
  }

  /** The order of a side that would trade last; 0 if the side is empty. */
  last(market: number, isSell: boolean): number {
    const root = this.#rootOf(market, isSell);
    const worst = isSell ? this.#trees.highest(root) : this.#trees.lowest(root);
    return worst === 0 ? 0 : this.#lastAt(root, worst);
  }

  /** The order of the same side that would trade right before this one; 0: none would. */
  ahead(order: number): number {
    const level = this.#levels[order] as Level;
    if (this.#first[level] !== order) return this.#previous[order] as number;
    const side = this.#sides[level] as number;
    const root = this.#roots[side] as number;
    const better = this.#trees.next(root, this.#prices[level] as number, !isSellSide(side));
    return better === 0 ? 0 : this.#lastAt(root, better);
  }

  /** X61: visits each level that has changed since `forgetChanges`, some more than once. */
  forEachChange(visit: (market: number, isSell: boolean, price: number) => void): void {
    const changed = this.#changed;
    for (let at = 0; at < changed.length; at += 3) {
      const side = changed[at + 1] as number;
      visit(side >>> 1, isSellSide(side), changed[at + 2] as number);
    }
  }

  forgetChanges(): void {
    const changed = this.#changed;
    for (let at = 0; at < changed.length; at += 3) this.#isChanged[changed[at] as Level] = 0;
    changed.length = 0;
  }

  /** Appends an order to the queue of its price. */
  add(order: number, market: number, isSell: boolean, price: number, size: number): void {
    if (order >= this.#next.length) {
      this.#next = grow(this.#next, order);
      this.#previous = grow(this.#previous, order);
      this.#levels = grow(this.#levels, order);
    }
    const side = sideOf(market, isSell);
    const root = this.#rootOf(market, isSell);
    let level: Level = this.#trees.get(root, price);
    if (level === 0) {
      level = this.#takeLevel(side, price);
      this.#trees.set(root, price, level);
      this.#findBest(side);
      this.#first[level] = order;
      this.#next[order] = order;
      this.#previous[order] = order;
    } else {
      const first = this.#first[level] as number;
      const last = this.#previous[first] as number;
      this.#next[last] = order;
      this.#previous[order] = last;
      this.#next[order] = first;
      this.#previous[first] = order;
    }
    this.#noteChange(level);
    this.#levels[order] = level;
    this.#orders[level] = (this.#orders[level] as number) + 1;
    this.#lots[level] = (this.#lots[level] as number) + size;
    this.#counts[side] = (this.#counts[side] as number) + 1;
  }

  /** Reduces the resting size of an order. */
  reduce(order: number, size: number): void {
    const level = this.#levels[order] as Level;
    this.#noteChange(level);
    this.#lots[level] = (this.#lots[level] as number) - size;
  }

  /** Removes an order. `size` is its last size in the book, in lots. */
  remove(order: number, size: number): void {
    const level = this.#levels[order] as Level;
    const side = this.#sides[level] as number;
    this.#noteChange(level);
    this.#counts[side] = (this.#counts[side] as number) - 1;
    const next = this.#next[order] as number;
    if (next === order) {
      this.#trees.remove(this.#roots[side] as number, this.#prices[level] as number);
      this.#findBest(side);
      this.#first[level] = this.#freeLevel;
      this.#freeLevel = level;
      return;
    }
    const previous = this.#previous[order] as number;
    this.#next[previous] = next;
    this.#previous[next] = previous;
    if (this.#first[level] === order) this.#first[level] = next;
    this.#orders[level] = (this.#orders[level] as number) - 1;
    this.#lots[level] = (this.#lots[level] as number) - size;
  }

  #noteChange(level: Level): void {
    if (this.#isChanged[level] === 1) return;
    this.#isChanged[level] = 1;
    this.#changed.push(level, this.#sides[level] as number, this.#prices[level] as number);
  }

  #findBest(side: number): void {
    const root = this.#roots[side] as number;
    this.#best[side] = isSellSide(side) ? this.#trees.lowest(root) : this.#trees.highest(root);
  }

  #levelAt(market: number, isSell: boolean, price: number): Level {
    return this.#trees.get(this.#rootOf(market, isSell), price);
  }

  #lastAt(root: number, price: number): number {
    return this.#previous[this.#first[this.#trees.get(root, price)] as number] as number;
  }

  /** Allocates an empty level. */
  #takeLevel(side: number, price: number): Level {
    let level = this.#freeLevel;
    if (level !== 0) this.#freeLevel = this.#first[level] as number;
    else {
      level = this.#levelCount++;
      if (level === this.#first.length) this.#growLevels();
    }
    this.#isChanged[level] = 0;
    this.#orders[level] = 0;
    this.#lots[level] = 0;
    this.#prices[level] = price;
    this.#sides[level] = side;
    return level;
  }

  #growLevels(): void {
    const level = this.#first.length;
    this.#first = grow(this.#first, level);
    this.#orders = grow(this.#orders, level);
    this.#prices = grow(this.#prices, level);
    this.#sides = grow(this.#sides, level);
    this.#isChanged = grow(this.#isChanged, level);
    const lots = new Float64Array(this.#first.length);
    lots.set(this.#lots);
    this.#lots = lots;
  }

  #rootOf(market: number, isSell: boolean): number {
    const side = sideOf(market, isSell);
    while (this.#roots.length <= side) {
      this.#roots.push(this.#trees.create());
      this.#counts.push(0);
      this.#best.push(0);
    }
    return this.#roots[side] as number;
  }
}

const sideOf = (market: number, isSell: boolean): number => 2 * market + (isSell ? 1 : 0);
const isSellSide = (side: number): boolean => side % 2 === 1;
