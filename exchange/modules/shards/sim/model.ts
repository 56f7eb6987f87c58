/** A second, plain account of what shards must do. From events and successful operations alone it keeps every book, where each market
 *  trades, and what each subaccount has on each shard beside the hub. It checks priority (X23), the order of events (SH3) and the schedule
 *  of moves (SH5). The markets' own model checks the rest of matching. */

import type { Listing } from "../../../../types/markets/parameters.ts";
import type { FillEvent, MarketEvent, RestedEvent } from "../../../types/markets/market_event.ts";

export type ShardsEvent = { readonly market: number; readonly from: number; readonly to: number } & (
  | { readonly name: "moveAnnounced"; readonly atMs: number }
  | { readonly name: "moved"; readonly orders: number; readonly ended: number }
  | { readonly name: "moveDropped" }
);

export type ModelOrder = Pick<RestedEvent, "market" | "subaccount" | "id" | "side" | "price" | "size" | "place" | "tillMs">;

/** Where some money lies. A subaccount is its slot on the hub. */
export interface Pot {
  readonly shard: number;
  readonly subaccount: number;
  readonly asset: number;
}

const VENUE = 1;
const orderKey = ({ subaccount, id }: Pick<ModelOrder, "subaccount" | "id">): string => `${subaccount}/${id}`;
export const potKey = ({ shard, subaccount, asset }: Pot): string => `asset ${asset} of subaccount ${subaccount} on shard ${shard}`;

export class ShardsModel {
  /** Free and reserved scaled base units together, by `potKey`. The hub's are left out, because other modules change them. */
  readonly grains = new Map<string, bigint>();
  readonly #books = new Map<number, Map<string, ModelOrder>>();
  readonly #homes = new Map<number, number>();
  readonly #terms: { listingOf(market: number): Listing; feePpmMax(): number };
  #announced: Extract<ShardsEvent, { readonly name: "moveAnnounced" }> | undefined;
  #nextMs = 0;

  constructor(terms: { listingOf(market: number): Listing; feePpmMax(): number }) {
    this.#terms = terms;
  }

  homeOf(market: number): number {
    return this.#homes.get(market) ?? 0;
  }

  get orders(): readonly ModelOrder[] {
    return [...this.#books.values()].flatMap((book) => [...book.values()]);
  }

  add(pot: Pot, grains: bigint): void {
    if (pot.shard !== 0) this.grains.set(potKey(pot), (this.grains.get(potKey(pot)) ?? 0n) + grains);
  }

  /** X27: what an order reserves, and where. */
  reserveOf({ market, subaccount, side, price, size }: ModelOrder): Pot & { readonly grains: bigint } {
    const { base, quote, lot, tickValue } = this.#terms.listingOf(market);
    const where = { shard: this.homeOf(market), subaccount };
    if (base === quote) return { ...where, asset: quote, grains: 0n };
    if (side === "sell") return { ...where, asset: base, grains: BigInt(size) * BigInt(lot) };
    const value = BigInt(price) * BigInt(size) * BigInt(tickValue);
    return { ...where, asset: quote, grains: value + (value * BigInt(this.#terms.feePpmMax()) + 999_999n) / 1_000_000n };
  }

  /** Returns the first rule that the events of a block break. */
  applyBlock(
    events: { readonly markets: readonly MarketEvent[]; readonly shards: readonly ShardsEvent[] },
    times: { readonly timeMs: number; readonly noticeMs: number; readonly gapMs: number },
  ): string | undefined {
    const moved = events.shards.find((event) => event.name === "moved");
    // The orders that cannot rest on the target end last, when their money is there.
    const before = events.markets.slice(0, events.markets.length - (moved?.ended ?? 0));
    const matching = moved === undefined ? before : before.slice(0, before.findLastIndex(({ type }) => type !== "gone") + 1);
    const shards = matching.map(({ market }) => this.homeOf(market));
    if (shards.some((shard, index) => shard < (shards[index - 1] ?? 0))) return "SH3: the events are not in the order of the shards";
    for (const event of before) {
      const error = this.#apply(event);
      if (error !== undefined) return error;
    }
    for (const event of events.shards) {
      const error = this.#schedule(event, times);
      if (error !== undefined) return error;
    }
    for (const event of events.markets.slice(before.length)) {
      if (event.type !== "gone" || event.why !== "room" || event.market !== moved?.market)
        return "SH5: an order has ended without its event";
      this.#apply(event);
    }
    if (moved !== undefined && moved.orders !== this.#bookOf(moved.market).size) return `SH5: ${moved.orders} orders cannot have moved`;
    return this.#announced !== undefined && this.#announced.atMs <= times.timeMs ? "SH5: a move is overdue" : undefined;
  }

  #schedule(event: ShardsEvent, { timeMs, noticeMs, gapMs }: Parameters<ShardsModel["applyBlock"]>[1]): string | undefined {
    const { market, from, to } = event;
    if (from !== this.homeOf(market)) return `SH5: market ${market} is not on shard ${from}`;
    if (event.name === "moveAnnounced") {
      if (this.#announced !== undefined || timeMs < this.#nextMs || event.atMs !== timeMs + noticeMs) return "SH5: a move comes too soon";
      [this.#announced, this.#nextMs] = [event, timeMs + gapMs];
      return undefined;
    }
    const announced = this.#announced;
    if (announced?.market !== market || announced.to !== to || announced.atMs > timeMs) return "SH5: this move is not due";
    this.#announced = undefined;
    if (event.name === "moveDropped") return undefined;
    for (const order of this.#bookOf(market).values()) {
      const { grains, ...pot } = this.reserveOf(order);
      this.add(pot, -grains);
      this.add({ ...pot, shard: to }, grains);
    }
    this.#homes.set(market, to);
    return undefined;
  }

  #apply(event: MarketEvent): string | undefined {
    if (event.type === "fill") return this.#fill(event);
    if (event.type === "gone") this.#bookOf(event.market).delete(orderKey(event));
    if (event.type !== "rested") return undefined;
    const { market, subaccount, id, side, price, size, place, tillMs } = event;
    const book = this.#bookOf(market);
    if (event.isReduced === true) {
      const before = book.get(orderKey(event));
      if (before?.place !== place || before.price !== price || before.size <= size) return `X238: market ${market} reduces no such order`;
    } else {
      for (const other of book.values()) if (other.place >= place) return `SH9: an order enters market ${market} ahead of an earlier one`;
    }
    book.set(orderKey(event), { market, subaccount, id, side, price, size, place, tillMs });
    return undefined;
  }

  #fill({ market, price, size, taker, buyer, seller }: FillEvent): string | undefined {
    const book = this.#bookOf(market);
    const maker = taker === "both" ? undefined : book.get(orderKey(taker === "buy" ? seller : buyer));
    if (taker !== "both" && maker?.price !== price) return `X23: a trade in market ${market} has no resting order`;
    for (const other of maker === undefined ? [] : book.values())
      if (other.side === maker?.side && other.price === price && other.place < maker.place)
        return `SH5: an order of market ${market} has lost its priority`;
    for (const party of [buyer, seller]) {
      const order = book.get(orderKey(party));
      if (party.left === 0) book.delete(orderKey(party));
      else if (order !== undefined) book.set(orderKey(party), { ...order, size: party.left });
    }
    const { base, quote, lot, tickValue } = this.#terms.listingOf(market);
    const [shard, lots, value] = [this.homeOf(market), BigInt(size) * BigInt(lot), BigInt(price) * BigInt(size) * BigInt(tickValue)];
    this.add({ shard, subaccount: buyer.subaccount, asset: base }, lots);
    this.add({ shard, subaccount: seller.subaccount, asset: base }, -lots);
    this.add({ shard, subaccount: buyer.subaccount, asset: quote }, -value - BigInt(buyer.fee));
    this.add({ shard, subaccount: seller.subaccount, asset: quote }, value - BigInt(seller.fee));
    this.add({ shard, subaccount: VENUE, asset: quote }, BigInt(buyer.fee + seller.fee));
    return undefined;
  }

  #bookOf(market: number): Map<string, ModelOrder> {
    const book = this.#books.get(market) ?? new Map<string, ModelOrder>();
    this.#books.set(market, book);
    return book;
  }
}
