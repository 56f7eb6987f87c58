/** An order or a trigger in ticks and lots, as the planner takes it, and the conversions from and to what a node reports. It is pure. */

import type { OrderMode } from "../../../../types/markets/market_operation.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import type { NewOrder } from "../../../client/market_operations.ts";
import { chosenOptionsOf } from "../wire/trigger_options.ts";
import type { Output } from "./views.ts";

export interface Terms {
  readonly market: number;
  readonly subaccount: number;
  readonly side: Side;
  /** The limit. That of a market order is the worst price that it accepts. */
  readonly price: number;
  readonly size: number;
  /** Of a trigger: that of the order which it sends. "limit" needs the rule `restingTriggers`. */
  readonly mode: OrderMode;
  readonly isReduceOnly: boolean;
  readonly tillMs?: number | undefined;
  readonly trigger?: { readonly kind: "stop" | "takeProfit"; readonly price: number } | undefined;
  /** The options of a reduce-only trigger. `entryId` makes it an exit of the order with that id on the chain. */
  readonly persists?: boolean | undefined;
  readonly followsPosition?: boolean | undefined;
  readonly entryId?: number | undefined;
}

export interface Placed extends Terms {
  /** The id of the order, or of the trigger. */
  readonly id: number;
  /** X70: the id of the order that a trigger has sent. */
  readonly firedId?: number | undefined;
}

export type Cancellable = Pick<Placed, "market" | "subaccount" | "id" | "trigger" | "firedId">;

export type StoredTrigger = Output<"health">["triggers"][number];

/** `size` is what is open. */
export type Entry = Pick<Placed, "id" | "market" | "side" | "size">;

export const isWaitingTrigger = ({ trigger, firedId }: Cancellable): boolean => trigger !== undefined && firedId === undefined;

/** X264: the lots for which a trigger would fire now. */
export const coveredLotsOf = ({ size, pendingSize = 0 }: StoredTrigger): number => size - pendingSize;

export function placedOfOrder(order: NewOrder & { readonly isPostOnly?: boolean | undefined }, subaccount: number): Placed {
  const { id, market, side, price, size, tillMs, isReduceOnly = false, mode = order.isPostOnly ? "postOnly" : "limit" } = order;
  return { id, market, subaccount, side, price, size, tillMs, isReduceOnly, mode };
}

export function placedOfTrigger(stored: StoredTrigger, subaccount: number): Placed {
  const { id, market, side, kind, triggerPrice, limit, size, isReduceOnly, persists, followsPosition } = stored;
  const mode = stored.rests ? "limit" : "immediateOrCancel";
  const trigger = { kind, price: triggerPrice };
  const entryId = stored.isExit ? (stored.entryId ?? 0) : undefined;
  return { id, market, subaccount, side, price: limit, size, mode, isReduceOnly, trigger, persists, followsPosition, entryId };
}

export function storedTriggerOf(placed: Placed): StoredTrigger {
  const { id, market, side, price: limit, size, mode, isReduceOnly, entryId } = placed;
  const { kind, price: triggerPrice } = placed.trigger as NonNullable<Terms["trigger"]>;
  const options = chosenOptionsOf({ ...placed, rests: mode === "limit", isExit: entryId !== undefined });
  return { id, market, side, kind, isReduceOnly, triggerPrice, limit, size, ...options };
}
