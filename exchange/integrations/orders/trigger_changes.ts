/** Applies the chain's events of triggers to a gateway's orders (OM6). Call these within the store's `write`. */

import type { TriggerChange } from "../../types/markets/trigger_change.ts";
import type { Order } from "./order.ts";
import type { Orders } from "./orders.ts";
import { isWaitingTrigger, type Placement } from "./terms.ts";
import type { TriggerState } from "./venue.ts";

/** No position is larger. */
const TRIGGER_SIZE_MAX = 2 ** 32 - 1;

export const isTriggerOf = (version: Placement | undefined, { subaccount, id }: TriggerState): boolean =>
  version?.id === id && version.subaccount === subaccount && isWaitingTrigger(version);

/** Accepts the signed request that asks for this trigger. The terms must fit, since another program can use or amend the same id. */
export function acceptTrigger<Data>(orders: Orders<Data>, state: TriggerState, timeMs: number): void {
  for (const order of [...orders.triggers]) {
    const signed = order.request?.signed?.placement;
    if (!isTriggerOf(signed, state) || signed?.trigger?.price !== state.triggerPrice || signed.price !== state.limit) continue;
    const isAmended = signed.size === sizeOf(order, state) && (signed.mode === "limit") === (state.rests === true);
    if (isAmended || signed.id !== order.placement?.id) orders.accept(order, timeMs);
  }
}

/** Runs before any event of the block is applied, so that the end of a replaced trigger is not reported. */
export function noteTriggerChange<Data>(orders: Orders<Data>, event: TriggerChange): void {
  if (event.change === "placed" || event.change === "amended") acceptTrigger(orders, event, event.timeMs);
  const order = orderOf(orders, event);
  if (order !== undefined) orders.noteOrderId(order, event.orderId);
}

export function applyTriggerChange<Data>(orders: Orders<Data>, event: TriggerChange): void {
  const order = orderOf(orders, event);
  if (order === undefined) return;
  const { change, why, timeMs } = event;
  if (why !== null) return orders.applyTriggerEnd(order, { ...event, why });
  restateTrigger(orders, order, event, timeMs);
  if (change === "fired") orders.applyFiring(order, timeMs);
}

/** Gives the order the terms that the chain has for its trigger. */
export function restateTrigger<Data>(orders: Orders<Data>, order: Order<Data>, state: TriggerState, timeMs: number): void {
  const { placement: before, siblingId } = order;
  const { market, limit: price, triggerPrice, rests, persists, followsPosition } = state;
  // A poll may have found a later market already.
  if (before?.trigger === undefined || market < before.market) return;
  const size = sizeOf(order, state);
  // OM12: a size that the chain has cut allows for the sibling's fills already.
  const cut = size < before.size && siblingId !== undefined && { siblingLots: orders.get(siblingId)?.filledLots ?? 0 };
  const options = { mode: rests ? "limit" : "immediateOrCancel", persists, followsPosition } as const;
  orders.restate(
    order,
    { ...before, ...options, ...cut, market, price, size, trigger: { ...before.trigger, price: triggerPrice } },
    timeMs,
  );
}

const sizeOf = ({ filledLots }: Order<unknown>, { size, followsPosition }: TriggerState): number =>
  followsPosition ? TRIGGER_SIZE_MAX : filledLots + size;

const orderOf = <Data>({ triggers }: Orders<Data>, state: TriggerState): Order<Data> | undefined =>
  [...triggers].find(({ placement }) => isTriggerOf(placement, state));
