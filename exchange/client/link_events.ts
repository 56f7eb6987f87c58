/** OL12: the events of one account's orders over an order link, in the form that the event stream gives them. */

import { type EventConnection, openSocket } from "../../client/event_connections.ts";
import type { JsonObject } from "../../client/json.ts";
import { bytesIn, jsonIn } from "../../client/links/records.ts";
import { toHex } from "../../types/bytes.ts";
import { type AccountId, type Height, ZERO_HASH } from "../../types/ids.ts";
import { getLong, HEIGHT_BYTES, type LinkRecord, ORDER_EVENT, PARTY, RECORD_TYPES, recordsIn } from "../../types/rpc/order_link.ts";
import { decodeMarketEvents, type FillParty } from "../types/markets/market_event.ts";
import { quoteOfOrderId } from "../types/markets/markets.ts";
import { triggerChange } from "../types/markets/trigger_change.ts";

export interface LinkEventFilter {
  readonly account: AccountId;
  readonly types: readonly string[];
  readonly market?: number | undefined;
  readonly wantsEachHeight?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** `url` is that of the link, without a query. */
export function openEventLink(url: string, from: Height, filter: LinkEventFilter): EventConnection {
  const { account, types, market, wantsEachHeight, signal } = filter;
  const isWanted = (event: JsonObject): boolean =>
    event.type === "upTo" || (types.includes(event.type as string) && event.market === (market ?? event.market));
  const read = (data: unknown): readonly JsonObject[] | undefined => eventsIn(data)?.filter(isWanted);
  const extras = `${wantsEachHeight ? "&heights=1" : ""}${types.includes("trigger") ? "&triggers=1" : ""}`;
  return openSocket(WebSocket, `${url}?account=${account}&from=${from}${extras}`, signal, read);
}

/** Undefined if the message is malformed. The connection then ends, since skipping a part could lose a fill. */
function eventsIn(data: unknown): readonly JsonObject[] | undefined {
  const view = data instanceof ArrayBuffer ? new DataView(data) : undefined;
  const records = view && recordsIn(view, Number.POSITIVE_INFINITY);
  if (view === undefined || records === undefined) return undefined;
  const events = records.flatMap((record) => {
    if (record.type === RECORD_TYPES.event) return [eventOf(view, record)];
    if (record.type === RECORD_TYPES.trigger) return [triggerOf(view, record)];
    if (record.type !== RECORD_TYPES.height) return [];
    return [record.end - record.start < HEIGHT_BYTES ? undefined : { type: "upTo", height: getLong(view, record.start) }];
  });
  return events.every((event) => event !== undefined) ? events : undefined;
}

function triggerOf(view: DataView, { start, end }: LinkRecord): JsonObject | undefined {
  const fields = triggerChange.read(jsonIn(view, start, end));
  return fields && { type: "trigger", ...fields };
}

function eventOf(view: DataView, { start, end }: LinkRecord): JsonObject | undefined {
  const partiesStart = start + ORDER_EVENT.parties;
  const [event] = (partiesStart > end ? undefined : decodeMarketEvents(bytesIn(view, start + ORDER_EVENT.event, partiesStart))) ?? [];
  if (event === undefined || event.type === "market") return undefined;
  if (partiesStart + PARTY.bytes * (event.type === "fill" ? 2 : 1) > end) return undefined;
  function orderOf(position: number, { id }: Pick<FillParty, "id">) {
    const at = partiesStart + PARTY.bytes * position;
    const owner = toHex(bytesIn(view, at + PARTY.owner, at + PARTY.number));
    const name = owner === ZERO_HASH ? { owner: null, subaccount: null } : { owner, subaccount: view.getUint32(at + PARTY.number, true) };
    return { ...name, id, layer: quoteOfOrderId(id)?.layer ?? null };
  }
  const [height, timeMs] = [getLong(view, start + ORDER_EVENT.height), getLong(view, start + ORDER_EVENT.timeMs)];
  const placed = { ...event, height, timeMs, index: view.getUint32(start + ORDER_EVENT.index, true) };
  if (event.type !== "fill") return { ...placed, ...orderOf(0, event) };
  return { ...placed, buyer: { ...event.buyer, ...orderOf(0, event.buyer) }, seller: { ...event.seller, ...orderOf(1, event.seller) } };
}
