/** Compares a gateway's orders with the chain's state, where events are missing (OM14, OM15). It never reports a fill. */

import { originOfOrderId } from "../../types/markets/history_routes.ts";
import { type Order, subaccountOf } from "./order.ts";
import type { Orders } from "./orders.ts";
import { isWaitingTrigger, type Placement } from "./terms.ts";
import { acceptTrigger, isTriggerOf, restateTrigger } from "./trigger_changes.ts";
import type { RestingOrder, TriggerState, Venue } from "./venue.ts";

/** `apply` must run right after the events of the block `height`, within the store's `write`. */
export interface Comparison {
  readonly height: number;
  apply(): void;
}

/** Reads the subaccounts of the live orders, at `minHeight` or later. The result is sorted by height. Throws ClientError. */
export async function readComparisons<Data>(venue: Venue, orders: Orders<Data>, minHeight: number): Promise<Comparison[]> {
  const { isRebuilding } = orders;
  const all: Comparison[] = [];
  for (const [subaccount, own] of Map.groupBy(isRebuilding ? orders.live.values() : orders.triggers, subaccountOf)) {
    if (subaccount === undefined) continue;
    // The triggers are read first, so that one which fires in between is in both responses, and never in neither.
    const waiting = own.some((order) => orders.triggers.has(order)) ? await venue.waitingTriggers(subaccount, minHeight) : undefined;
    const book = isRebuilding ? await venue.restingOrders(subaccount, waiting?.height ?? minHeight) : undefined;
    const live = () => own.filter(({ id }) => orders.live.has(id));
    if (waiting) all.push({ height: waiting.height, apply: () => compareTriggers(orders, live(), waiting.triggers, book?.orders) });
    if (book) all.push({ height: book.height, apply: () => compareBook(orders, live(), book.orders) });
  }
  return all.sort((left, right) => left.height - right.height);
}

/** `book` is undefined unless blocks are missing. */
function compareTriggers<Data>(
  orders: Orders<Data>,
  own: readonly Order<Data>[],
  triggers: readonly TriggerState[],
  book: readonly RestingOrder[] | undefined,
): void {
  const timeMs = Date.now();
  for (const state of triggers) acceptTrigger(orders, state, timeMs);
  for (const order of own) {
    if (order.placement === undefined && firedOrderOf(orders, order.request?.signed?.placement, book)) orders.accept(order, timeMs);
    if (order.placement === undefined || !isWaitingTrigger(order.placement)) continue;
    const state = triggers.find((each) => isTriggerOf(order.placement, each));
    if (state !== undefined) {
      if (state.orderId !== undefined) orders.noteOrderId(order, state.orderId);
      restateTrigger(orders, order, state, timeMs);
      if (state.hasFired) orders.applyFiring(order, timeMs);
    } else if (book !== undefined) {
      const resting = book.find(({ id }) => orders.ofChainId(id) === order) ?? firedOrderOf(orders, order.placement, book);
      if (resting === undefined) orders.endUnknown(order);
      else if (resting.id === order.request?.signed?.placement.id) orders.accept(order, timeMs);
      else orders.applyTriggerEnd(order, { why: "fired", orderId: resting.id, timeMs });
    }
  }
}

/** Only an event gives the id under which a stop-limit rests. Without that event, its order is known by its terms. */
function firedOrderOf<Data>(
  orders: Orders<Data>,
  trigger: Placement | undefined,
  book: readonly RestingOrder[] = [],
): RestingOrder | undefined {
  if (trigger === undefined || !isWaitingTrigger(trigger) || trigger.mode !== "limit") return undefined;
  const fitting = book.filter((each) => (["market", "side", "price"] as const).every((key) => each[key] === trigger[key]));
  return fitting.find(({ id, size }) => size <= trigger.size && originOfOrderId(id) === "trigger" && orders.ofChainId(id) === undefined);
}

function compareBook<Data>(orders: Orders<Data>, own: readonly Order<Data>[], book: readonly RestingOrder[]): void {
  const timeMs = Date.now();
  const byId = new Map(book.map((each) => [each.id, each]));
  for (const order of own) {
    const signed = order.request?.signed?.placement;
    if (signed !== undefined && signed.id !== order.placement?.id && !signed.trigger && byId.has(signed.id)) orders.accept(order, timeMs);
    const { placement } = order;
    // A pending order may still be placed, so the result of its transaction decides.
    if (placement === undefined || isWaitingTrigger(placement)) continue;
    const resting = byId.get(placement.firedId ?? placement.id);
    if (resting === undefined) orders.endUnknown(order);
    else orders.restate(order, { ...placement, price: resting.price, size: order.filledLots + resting.size }, timeMs);
  }
}
