/** Scans a block's events without decoding them. Most are about quotes, and decoding one costs more than the ledger took to make it. */

import { MARKET_EVENT_BYTES } from "../../../../types/markets/root_limits.ts";
import { decodeMarketEvents, EVENT, MARKET_EVENT_TYPES, type MarketEvent } from "../../../types/markets/market_event.ts";
import { ORDER_ID_MAX } from "../../../types/markets/markets.ts";

/** The slots of all subaccounts that the events name. */
export function slotsIn(events: Uint8Array): ReadonlySet<number> {
  const view = viewOf(events);
  const slots = new Set<number>();
  for (let at = 0; at < events.length; at += MARKET_EVENT_BYTES) {
    if (events[at] === MARKET_EVENT_TYPES.fill) slots.add(wordAt(view, at, EVENT.buyer)).add(wordAt(view, at, EVENT.seller));
    else if (events[at] !== MARKET_EVENT_TYPES.market) slots.add(wordAt(view, at, EVENT.subaccount));
  }
  return slots;
}

export function namesIn<Name>(events: Uint8Array, nameOf: (slot: number) => Name): ReadonlyMap<number, Name> {
  const names = new Map<number, Name>();
  for (const slot of slotsIn(events)) names.set(slot, nameOf(slot));
  return names;
}

/** The time priorities of the orders that entered a book in this block. Every shard gives them out in the order of its events, from
 *  the same first one and without a gap (SH9). */
export function placesIn(events: Uint8Array): { readonly first: number; readonly last: number } | undefined {
  const view = viewOf(events);
  const placeAt = (at: number): number => wordAt(view, at, EVENT.place) + 2 ** 32 * wordAt(view, at, EVENT.place + 1);
  let first = -1;
  let last = -1;
  for (let at = 0; at < events.length; at += MARKET_EVENT_BYTES) {
    // X238: a reduced order has its place from an earlier block.
    if (events[at] !== MARKET_EVENT_TYPES.rested || events[at + 2] !== 0) continue;
    if (first < 0) first = placeAt(at);
    last = Math.max(last, placeAt(at));
  }
  return first < 0 ? undefined : { first, last };
}

export interface PlacedEvent {
  readonly event: MarketEvent;
  /** Among the events of its block. */
  readonly index: number;
}

export function eventsOfType(events: Uint8Array, type: MarketEvent["type"]): readonly PlacedEvent[] {
  const wanted = MARKET_EVENT_TYPES[type];
  return decodedWhere(events, (at) => events[at] === wanted);
}

/** All fills, and the other events of orders with an id from their owner. The chain numbers the orders of quotes itself. */
export function nonQuoteEvents(events: Uint8Array): readonly PlacedEvent[] {
  const view = viewOf(events);
  return decodedWhere(events, (at) => events[at] === MARKET_EVENT_TYPES.fill || wordAt(view, at, EVENT.id + 1) < ORDER_ID_MAX / 2 ** 32);
}

/** The events that name an order with this id, of any subaccount. */
export function eventsWithId(events: Uint8Array, id: number): readonly PlacedEvent[] {
  const view = viewOf(events);
  const low = id % 2 ** 32;
  const high = Math.floor(id / 2 ** 32);
  const hasId = (at: number, word: number): boolean => wordAt(view, at, word) === low && wordAt(view, at, word + 1) === high;
  return decodedWhere(events, (at) =>
    events[at] === MARKET_EVENT_TYPES.fill
      ? hasId(at, EVENT.buyerId) || hasId(at, EVENT.sellerId)
      : events[at] !== MARKET_EVENT_TYPES.market && hasId(at, EVENT.id),
  );
}

function decodedWhere(events: Uint8Array, isWanted: (at: number) => boolean): readonly PlacedEvent[] {
  const found: PlacedEvent[] = [];
  for (let at = 0; at < events.length; at += MARKET_EVENT_BYTES) {
    const event = isWanted(at) ? decodeMarketEvents(events.subarray(at, at + MARKET_EVENT_BYTES))?.[0] : undefined;
    if (event !== undefined) found.push({ event, index: at / MARKET_EVENT_BYTES });
  }
  return found;
}

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
const wordAt = (view: DataView, at: number, word: number): number => view.getUint32(at + 4 * word, true);
