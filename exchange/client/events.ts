/** The events that the markets add to a node's stream. */

import {
  type ChainEvent as ClusterEvent,
  type FollowEventsOptions as ClusterOptions,
  followEventsOf,
  type ModuleEvents,
} from "../../client/events.ts";
import { rankOfTrigger, type TriggerChange, triggerChange } from "../types/markets/trigger_change.ts";
import { type DepthChange, depthChangeOf, type MarketChange, marketChangeOf } from "./market_answers.ts";

export type MarketStreamEvent =
  /** `verifyFill` and `verifyMarketEvent` prove it without trust in the node. */
  | MarketChange
  /** From version 3 of margin on, in order with the market events. */
  | TriggerChange
  /** Continues a book of known height. A node keeps these for its latest blocks only. */
  | DepthChange;

export type ChainEvent = ClusterEvent | MarketStreamEvent;
export type FollowEventsOptions = ClusterOptions<MarketStreamEvent>;

const ORDER_EVENT_TYPES = ["fill", "rested", "gone", "trigger"];

/** For `client.watch(options, MARKET_EVENTS)`. */
export const MARKET_EVENTS: ModuleEvents<MarketStreamEvent> = {
  read(json) {
    const trigger = json.type === "trigger" ? triggerChange.read(json) : undefined;
    if (trigger !== undefined) return { event: { type: "trigger", ...trigger }, rank: rankOfTrigger(trigger) };
    const event = marketChangeOf(json.type, json) ?? depthChangeOf(json);
    return event && { event, rank: event.index };
  },
  /** OL12: an order link has the events of one account's orders, and no others. */
  linkFor(filter) {
    const { account, types = [], signal } = filter;
    if (account === undefined || types.length === 0 || !types.every((type) => ORDER_EVENT_TYPES.includes(type))) return undefined;
    const wantsEachHeight = filter.onHeight !== undefined;
    return async (url, from) => {
      const loaded = await import("./link_events.ts").catch(() => undefined);
      return signal?.aborted === true ? undefined : loaded?.openEventLink(url, from, { ...filter, account, types, wantsEachHeight });
    };
  },
};

/** Follows a node's event stream. Runs until the caller leaves the loop or aborts: `for await (const event of followEvents({ baseUrl }))
 *  …`. Never throws. */
export function followEvents(options: FollowEventsOptions): AsyncGenerator<ChainEvent, void, undefined> {
  return followEventsOf([{ baseUrl: options.baseUrl }], options, MARKET_EVENTS);
}
