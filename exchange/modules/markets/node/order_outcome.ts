/** Derives the status of an order from its events. */

import type { Height } from "../../../../types/ids.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import type { GoneReason } from "../../../types/markets/market_event.ts";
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
  /** In ticks. A fill does not have it. */
  readonly limit: number | undefined;
  /** It can only lie in the block in which the order arrived. */
  readonly isArrival: boolean;
}

/** `events` are those of the order's name, the newest first. They may include an earlier order with the same name. */
export function outcomeOf(name: OrderName, events: Iterable<StreamedEvent>): OrderOutcome | undefined {
  return outcomeOfSteps(stepsOf(name, events));
}

/** X230: the same with its limit, and whether `events` are sure to reach back to its arrival. */
export function pastOrderOf(name: OrderName, events: Iterable<StreamedEvent>) {
  const steps = stepsOf(name, events);
  const outcome = outcomeOfSteps(steps);
  const price = steps.find(({ limit }) => limit !== undefined)?.limit ?? null;
  return outcome && { ...outcome, price, isComplete: steps.some(({ isArrival }) => isArrival) };
}

function stepsOf(name: OrderName, events: Iterable<StreamedEvent>): readonly Step[] {
  const steps: Step[] = [];
  for (const reported of events) {
    const step = stepOf(name, reported);
    if (step === undefined || (step.isEnd && steps.length > 0)) break;
    steps.push(step);
  }
  return steps;
}

function outcomeOfSteps(steps: readonly Step[]): OrderOutcome | undefined {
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
    const terms = { side: event.side, openSize: event.size, limit: event.price };
    const isArrival = event.type === "rested" ? event.isReduced !== true : why === "wouldTake";
    return { ...common, ...terms, isEnd: event.type === "gone", why, filled: undefined, isArrival };
  }
  const { price, size, buyer, seller } = event;
  const bought = names.get(buyer.subaccount);
  const side = buyer.id === id && bought?.owner === owner && bought.number === number ? "buy" : "sell";
  const { fee, left } = side === "buy" ? buyer : seller;
  const terms = { side, openSize: left, limit: undefined } as const;
  return { ...common, ...terms, isEnd: left === 0, why: null, filled: { size, price, fee }, isArrival: event.taker === side };
}
