/** A perpetual's book as its events show it, with no index and none of the markets' code. */

import type { Side } from "../../../../../types/markets/terms.ts";
import { TRIGGERED_ORDER_ID_FIRST } from "../../../../types/markets/history_routes.ts";
import type { MarketEvent } from "../../../../types/markets/market_event.ts";
import { type OpenOrder, type OrderFlags, SENT_ORDER_ID_FIRST } from "../../../../types/markets/markets.ts";

export type Order = OpenOrder & OrderFlags & { readonly subaccount: number };
type Named = Pick<Order, "subaccount" | "id">;
type Limit = Pick<Order, "side" | "price">;

export const keyOf = ({ subaccount, id }: Named): string => `${subaccount}/${id}`;
export const describeOrder = ({ subaccount, id }: Named): string => `order ${id} of subaccount ${subaccount}`;
export const signOf = (side: Side): number => (side === "buy" ? 1 : -1);
export const otherSide = (side: Side): Side => (side === "buy" ? "sell" : "buy");
export const allows = (order: Limit, price: number): boolean => signOf(order.side) * (order.price - price) >= 0;
export const totalSize = (orders: readonly Pick<Order, "size">[]): number => orders.reduce((lots, { size }) => lots + size, 0);
export const isSent = ({ id }: Named): boolean => id >= SENT_ORDER_ID_FIRST;
export const isLiquidation = (order: Named): boolean => isSent(order) && order.id < TRIGGERED_ORDER_ID_FIRST;

export class Book {
  readonly #orders: Map<string, Order>;

  constructor(orders: readonly Order[] = []) {
    this.#orders = new Map(orders.map((order) => [keyOf(order), order]));
  }

  get orders(): Order[] {
    return [...this.#orders.values()];
  }

  find(order: Named): Order | undefined {
    return this.#orders.get(keyOf(order));
  }

  /** By priority. */
  side(side: Side): Order[] {
    return this.orders.filter((order) => order.side === side).sort(byPriority);
  }

  best(side: Side): Order | undefined {
    let best: Order | undefined;
    for (const order of this.#orders.values()) if (order.side === side && (best === undefined || byPriority(order, best) < 0)) best = order;
    return best;
  }

  /** Yields each event with the book just before it. This book stays as it is. */
  *replay(events: readonly MarketEvent[]): Generator<{ readonly event: MarketEvent; readonly book: Book; readonly at: number }> {
    if (events.length === 0) return;
    const book = new Book(this.orders);
    for (const [at, event] of events.entries()) {
      yield { event, book, at };
      book.#apply(event);
    }
  }

  #apply(event: MarketEvent): void {
    if (event.type === "rested") this.#orders.set(keyOf(event), event);
    if (event.type === "gone") this.#orders.delete(keyOf(event));
    if (event.type !== "fill") return;
    for (const party of [event.buyer, event.seller]) {
      const order = this.find(party);
      if (party.left === 0) this.#orders.delete(keyOf(party));
      else if (order !== undefined) this.#orders.set(keyOf(party), { ...order, size: party.left });
    }
  }
}

const byPriority = (left: Order, right: Order): number => signOf(left.side) * (right.price - left.price) || left.place - right.place;
