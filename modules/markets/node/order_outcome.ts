/** Derives the status of an order from its events. */

import type { Height } from "../../../types/ids.ts";
import type { GoneReason } from "../../../types/markets/market_event.ts";
import type { Side } from "../../../types/markets/markets.ts";
import type { StreamedEvent } from "./event_json.ts";
import type { OrderName } from "./order_index.ts";

export interface OrderOutcome {
  readonly status: "open" | "filled" | "gone";
  /** Why the order ended, if its status is `gone`. */
  readonly why: GoneReason | null;
  readonly market: number;
  readonly side: Side;
  /** In lots. */
  readonly filledSize: number;
  /** In ticks; null: nothing was filled. */
  readonly averagePrice: number | null;
  /** In scaled base units of the quote asset. */
  readonly fees: number;
  /** Lots that are open, or were when it ended. */
  readonly openSize: number;
  /** The height of its last event. */
  readonly height: Height;
  readonly index: number;
  readonly timeMs: number;
  /** The time of its first event. */
  readonly placedMs: number;
}

/** One event as it concerns one order. */
interface Step extends Pick<OrderOutcome, "why" | "market" | "side" | "height" | "index" | "timeMs"> {
  readonly isEnd: boolean;
  readonly filled: { readonly size: number; readonly price: number; readonly fee: number } | undefined;
  readonly openSize: number;
}

/** `events` are those of the order's name, the newest first. They may include an earlier order with the same name. */
export function outcomeOf(name: OrderName, events: Iterable<StreamedEvent>): OrderOutcome | undefined {
  const steps: Step[] = [];
  for (const reported of events) {
    const step = stepOf(name, reported);
    if (step === undefined || (step.isEnd && steps.length > 0)) break;
    steps.push(step);
  }
  const [newest] = steps;
  if (newest === undefined) return undefined;
  const fills = steps.flatMap(({ filled }) => filled ?? []);
  const filledSize = fills.reduce((sum, { size }) => sum + size, 0);
  const value = fills.reduce((sum, { size, price }) => sum + size * price, 0);
  const { why, market, side, height, index, timeMs, openSize, isEnd } = newest;
  return {
    status: why !== null ? "gone" : isEnd ? "filled" : "open",
    why,
    market,
    side,
    filledSize,
    averagePrice: filledSize === 0 ? null : value / filledSize,
    fees: fills.reduce((sum, { fee }) => sum + fee, 0),
    openSize,
    height,
    index,
    timeMs,
    placedMs: (steps.at(-1) ?? newest).timeMs,
  };
}

export function isEventOf({ owner, number, id }: OrderName, { event, names }: StreamedEvent): boolean {
  const orders = event.type === "market" ? [] : event.type === "fill" ? [event.buyer, event.seller] : [event];
  return orders.some((order) => {
    const name = names.get(order.subaccount);
    return order.id === id && name?.owner === owner && name.number === number;
  });
}

function stepOf({ owner, number, id }: OrderName, { event, names, block, index }: StreamedEvent): Step | undefined {
  const { height, timeMs } = block;
  if (event.type === "market") return undefined;
  const common = { market: event.market, height, index, timeMs };
  if (event.type !== "fill") {
    const why = event.type === "gone" ? event.why : null;
    return { ...common, isEnd: event.type === "gone", why, side: event.side, filled: undefined, openSize: event.size };
  }
  const { price, size, buyer, seller } = event;
  const bought = names.get(buyer.subaccount);
  const side = buyer.id === id && bought?.owner === owner && bought.number === number ? "buy" : "sell";
  const { fee, left } = side === "buy" ? buyer : seller;
  return { ...common, isEnd: left === 0, why: null, side, filled: { size, price, fee }, openSize: left };
}
