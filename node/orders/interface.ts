/** What routes, metrics and modules know of a node's order links. */

import type { WebSocket } from "ws";
import type { FeeQuote } from "../../types/fees/routes.ts";
import type { AccountId, Height, TimestampMs } from "../../types/ids.ts";
import type { OrderLinkLimits } from "./limits.ts";

export interface OrderLinkHost {
  readonly limits: OrderLinkLimits;
  readonly count: number;
  readonly unsentBytes: number;
  /** The transactions without an outcome, and how many have had each. */
  readonly open: { readonly count: number; readonly outcomes: Readonly<Record<string, number>> };
  /** How many links have ended, by reason. */
  readonly ends: ReadonlyMap<string, number>;
  /** Z3: whether a place is free, or this client may replace a link of another address. */
  hasRoomFor(connection: string, linksMax: number): boolean;
  /** Ends the replaced link, or the new one if its place has been taken meanwhile. */
  add(socket: WebSocket, request: LinkRequest, linksMax: number): void;
}

export interface LinkRequest {
  /** The client's address and port. */
  readonly connection: string;
  readonly wantsAcks: boolean;
  /** OL4: reads the fees for a link that wants heights and prices. */
  readonly feeQuote?: (() => FeeQuote | undefined) | undefined;
  /** Without `from`, the feed begins after the height of the hello. */
  readonly feed: (Omit<EventFeed, "from"> & { readonly from: Height | undefined }) | undefined;
}

export interface EventFeed {
  readonly account: AccountId;
  readonly from: Height;
  /** Also a block without events of the account gets a height record. */
  readonly wantsEachHeight?: boolean;
  /** Undefined: the node no longer has the events of that height. */
  readonly eventsAt: (height: Height) => OrderEvents | undefined;
  /** Left out if the link wants no triggers. */
  readonly triggersAt?: TriggersAt | undefined;
}

/** OL15: the changes of triggers in a block, in order: those of one account, or else all. Undefined: the node does not have them. */
export type TriggersAt = (height: Height, account: AccountId | undefined) => readonly TriggerEvent[] | undefined;

export interface TriggerEvent {
  readonly owner: AccountId;
  /** Sorts it among the indices of its block's market events. */
  readonly rank: number;
  /** Plain JSON, which the node passes on unread. */
  readonly fields: Readonly<Record<string, unknown>>;
}

/** The market events of one block. */
export interface OrderEvents {
  readonly height: Height;
  readonly timeMs: TimestampMs;
  /** 64 bytes each (X58). */
  readonly bytes: Uint8Array;
  /** The events that concern an order of this account, ascending. */
  indicesOf(account: AccountId): readonly number[];
  /** The subaccounts of an event, each encoded as a `PARTY`: buyer and seller, or the order's own. */
  partiesAt(index: number): readonly Uint8Array[];
}
