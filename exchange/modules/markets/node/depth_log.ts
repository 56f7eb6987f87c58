/** X61: the price levels that each of the latest blocks changed, for the depth stream. They are kept in memory only: a client that is
 *  further behind reads the book again. */

import type { ExecutableBlock } from "../../../../types/application.ts";
import { Height, type TimestampMs } from "../../../../types/ids.ts";
import type { BookLevel } from "../../../../types/markets/terms.ts";
import type { Infer } from "../../../../types/schema/index.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import type { depthEvent } from "../../../types/markets/routes.ts";

export interface DepthLimits {
  readonly heightsMax: number;
  /** The oldest blocks are forgotten above this many levels, but never the last one. */
  readonly levelsMax: number;
}

interface ChangedBlock {
  readonly timeMs: TimestampMs;
  /** Market, side (1: sell), price, size and orders of each level. */
  readonly rows: readonly number[];
}

const ROW_LENGTH = 5;
/** A depth event's index is this plus its market, so it follows the other events of its height. No block has as many. */
const INDEX_FROM = 9_000_000;

export class DepthLog {
  readonly #ledger: { readonly height: Height };
  readonly #limits: DepthLimits;
  readonly #blocks = new Map<Height, ChangedBlock>();
  #levels = 0;
  #first = Height.of(0);

  constructor(ledger: { readonly height: Height }, limits: DepthLimits) {
    this.#ledger = ledger;
    this.#limits = limits;
  }

  /** All executed heights from here on are known. After a start or state sync that is none. */
  get first(): Height {
    const { height } = this.#ledger;
    return this.#blocks.has(height) ? this.#first : Height.next(height);
  }

  /** Call it after each executed block. */
  note({ height, timeMs }: Pick<ExecutableBlock, "height" | "timeMs">, reader: Pick<MarketsReader, "forEachChangedLevel">): void {
    const blocks = this.#blocks;
    if (height !== this.#first + blocks.size) {
      blocks.clear();
      this.#levels = 0;
      this.#first = height;
    }
    const rows: number[] = [];
    reader.forEachChangedLevel((market, isSell, { price, size, orders }) => rows.push(market, isSell ? 1 : 0, price, size, orders));
    blocks.set(height, { timeMs, rows });
    this.#levels += rows.length / ROW_LENGTH;
    while (blocks.size > this.#limits.heightsMax || (this.#levels > this.#limits.levelsMax && blocks.size > 1)) {
      this.#levels -= (blocks.get(this.#first) as ChangedBlock).rows.length / ROW_LENGTH;
      blocks.delete(this.#first);
      this.#first = Height.next(this.#first);
    }
  }

  /** One event for each market whose book the block changed, with the best prices first. */
  at(height: Height): readonly Omit<Infer<typeof depthEvent>, "type">[] {
    const block = this.#blocks.get(height);
    if (block === undefined) return [];
    const { timeMs, rows } = block;
    const books = new Map<number, readonly [bids: Map<number, BookLevel>, asks: Map<number, BookLevel>]>();
    for (let at = 0; at < rows.length; at += ROW_LENGTH) {
      const [market, side, price, size, orders] = rows.slice(at, at + ROW_LENGTH) as [number, 0 | 1, number, number, number];
      const sides = books.get(market) ?? [new Map(), new Map()];
      books.set(market, sides);
      sides[side].set(price, { price, size, orders });
    }
    return [...books].map(([market, [bids, asks]]) => ({
      height,
      index: INDEX_FROM + market,
      timeMs,
      market,
      bids: [...bids.values()].sort((left, right) => right.price - left.price),
      asks: [...asks.values()].sort((left, right) => left.price - right.price),
    }));
  }
}
