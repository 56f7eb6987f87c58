/** Market events in the JSON form of responses and streams, which names subaccounts by owner and number, and quotes by their layer. */

import type { AccountId } from "../../../../types/ids.ts";
import { MARKET_EVENT_BYTES } from "../../../../types/markets/root_limits.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import type { Infer } from "../../../../types/schema/index.ts";
import { decodeMarketEvents, EVENT, type FillParty, MARKET_EVENT_TYPES, type MarketEvent } from "../../../types/markets/market_event.ts";
import { quoteOfOrderId } from "../../../types/markets/markets.ts";
import type { fill, marketEvent } from "../../../types/markets/routes.ts";
import type { PlacedEvent } from "./event_scan.ts";
import type { MarketBlock } from "./event_store.ts";

export interface StreamedEvent {
  readonly event: MarketEvent;
  /** The subaccounts that the event names, by slot. */
  readonly names: ReadonlyMap<number, SubaccountId>;
  /** Among the events of its block. */
  readonly index: number;
  readonly block: Pick<MarketBlock, "height" | "timeMs">;
}

/** The events of a block in order: all, or `count` from index `first` on. */
export function streamedEvents(
  block: MarketBlock,
  nameOf: (slot: number) => SubaccountId | undefined,
  { first, count }: { readonly first: number; readonly count: number } = { first: 0, count: block.events.length / MARKET_EVENT_BYTES },
): readonly StreamedEvent[] {
  const events = decodeMarketEvents(block.events.subarray(first * MARKET_EVENT_BYTES, (first + count) * MARKET_EVENT_BYTES)) ?? [];
  return withNames(
    events.map((event, index) => ({ event, index: first + index })),
    block,
    nameOf,
  );
}

/** Asks for each name once. */
export function withNames(
  placed: readonly PlacedEvent[],
  { height, timeMs }: StreamedEvent["block"],
  nameOf: (slot: number) => SubaccountId | undefined,
): readonly StreamedEvent[] {
  const block = { height, timeMs };
  const names = new Map<number, SubaccountId>();
  for (const slot of new Set(placed.flatMap(({ event }) => slotsOf(event)))) {
    const name = nameOf(slot);
    if (name !== undefined) names.set(slot, name);
  }
  return placed.map(({ event, index }) => ({ event, names, index, block }));
}

/** The indices of a market's trades among a block's events, the newest first. Decodes nothing. */
export function* fillsFromEnd({ events }: Pick<MarketBlock, "events">, market: number): Generator<number> {
  const view = new DataView(events.buffer, events.byteOffset, events.byteLength);
  for (let at = events.length - MARKET_EVENT_BYTES; at >= 0; at -= MARKET_EVENT_BYTES) {
    const isFill = view.getUint8(at) === MARKET_EVENT_TYPES.fill;
    if (isFill && view.getUint32(at + 4 * EVENT.market, true) === market) yield at / MARKET_EVENT_BYTES;
  }
}

const slotsOf = (event: MarketEvent): readonly number[] =>
  event.type === "market" ? [] : event.type === "fill" ? [event.buyer.subaccount, event.seller.subaccount] : [event.subaccount];

export const ownersOf = ({ event, names }: StreamedEvent): readonly AccountId[] =>
  slotsOf(event).flatMap((slot) => names.get(slot)?.owner ?? []);

export const fillJson = (event: StreamedEvent) => eventJson(event) as Infer<typeof fill>;

export const typedEventJson = (event: StreamedEvent) => ({ type: event.event.type, ...eventJson(event) }) as Infer<typeof marketEvent>;

/** All fields but the type. */
export function eventJson({ event, names, index, block }: StreamedEvent): Readonly<Record<string, unknown>> {
  const place = { height: block.height, index, timeMs: block.timeMs };
  const orderJson = ({ subaccount, id }: Pick<FillParty, "subaccount" | "id">) => {
    const name = names.get(subaccount);
    return { owner: name?.owner ?? null, subaccount: name?.number ?? null, id, layer: quoteOfOrderId(id)?.layer ?? null };
  };
  const partyJson = ({ fee, left, ...order }: FillParty) => ({ ...orderJson(order), fee, left });
  const { type, ...fields } = event;
  if (event.type === "fill") return { ...place, ...fields, buyer: partyJson(event.buyer), seller: partyJson(event.seller) };
  return { ...place, ...fields, ...(event.type === "market" ? {} : orderJson(event)) };
}
