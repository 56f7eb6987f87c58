/** X6: which orders wait at which price, and in which order. Derived from the order records and never hashed. It stands still while transactions run, and
 *  afterwards learns what changed: so nothing that is taken back ever touches it. Knows of each price how much waits there, so that looking at a book costs the
 *  same however many orders it has. */

import { grow } from "./order_lists.ts";
import { PriceTrees } from "./price_trees.ts";

/** All that wait at one price, as one number in the arrays below; 0: none. */
type Level = number;

export class OrderBook {
  readonly #trees = new PriceTrees();
  /** By market and side (2 · market + 1 for sales): root of its prices, whose values are levels; how many orders wait there; and its best price. */
  readonly #roots: number[] = [];
  readonly #counts: number[] = [];
  readonly #best: number[] = [];
  /** By order: neighbours in line, and its level. Lines are rings, so that the first one knows the last. */
  #next = new Uint32Array(1_024);
  #previous = new Uint32Array(1_024);
  #levels = new Uint32Array(1_024);
  /** By level: the first in line (of a free one: the next free level), orders, lots in all, price and side. */
  #first = new Uint32Array(256);
  #orders = new Uint32Array(256);
  #lots = new Float64Array(256);
  #prices = new Uint32Array(256);
  #sides = new Uint32Array(256);
  #levelCount = 1;
  #freeLevel: Level = 0;

  /** Best price of a side: highest to buy, lowest to sell; 0: nobody waits there. */
  best(market: number, isSell: boolean): number {
    return this.#best[sideOf(market, isSell)] ?? 0;
  }

  /** The next worse price than one at which somebody waits; 0: there is none. */
  worse(market: number, isSell: boolean, price: number): number {
    return this.#trees.next(this.#rootOf(market, isSell), price, isSell);
  }

  /** First order in line at a price; 0: nobody waits there. */
  first(market: number, isSell: boolean, price: number): number {
    return this.#first[this.#levelAt(market, isSell, price)] as number;
  }

  /** The order behind this one in line; the last one is followed by the first. */
  behind(order: number): number {
    return this.#next[order] as number;
  }

  /** What waits at a price. */
  totalAt(market: number, isSell: boolean, price: number): { readonly size: number; readonly orders: number } {
    const level = this.#levelAt(market, isSell, price);
    return { size: this.#lots[level] as number, orders: this.#orders[level] as number };
  }

  /** Orders of a side. */
  countOf(market: number, isSell: boolean): number {
    return this.#counts[sideOf(market, isSell)] ?? 0;
  }

  /** The order of a side that would trade last; 0: nobody waits there. */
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
    const better = this.#trees.next(root, this.#prices[level] as number, !isSale(side));
    return better === 0 ? 0 : this.#lastAt(root, better);
  }

  /** To the end of the line. */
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
    this.#levels[order] = level;
    this.#orders[level] = (this.#orders[level] as number) + 1;
    this.#lots[level] = (this.#lots[level] as number) + size;
    this.#counts[side] = (this.#counts[side] as number) + 1;
  }

  /** Less of the order waits. */
  reduce(order: number, size: number): void {
    const level = this.#levels[order] as Level;
    this.#lots[level] = (this.#lots[level] as number) - size;
  }

  /** `size`: lots with which it stood in the book last. */
  remove(order: number, size: number): void {
    const level = this.#levels[order] as Level;
    const side = this.#sides[level] as number;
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

  #findBest(side: number): void {
    const root = this.#roots[side] as number;
    this.#best[side] = isSale(side) ? this.#trees.lowest(root) : this.#trees.highest(root);
  }

  #levelAt(market: number, isSell: boolean, price: number): Level {
    return this.#trees.get(this.#rootOf(market, isSell), price);
  }

  #lastAt(root: number, price: number): number {
    return this.#previous[this.#first[this.#trees.get(root, price)] as number] as number;
  }

  /** An empty one. */
  #takeLevel(side: number, price: number): Level {
    let level = this.#freeLevel;
    if (level !== 0) this.#freeLevel = this.#first[level] as number;
    else {
      level = this.#levelCount++;
      if (level === this.#first.length) this.#growLevels();
    }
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
const isSale = (side: number): boolean => side % 2 === 1;
