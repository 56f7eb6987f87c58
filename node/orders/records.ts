/** Writes the records that a node sends over an order link. types/rpc/order_link.ts has their layouts. */

import type { Refusal, TransactionReceipt } from "../../types/application.ts";
import { fromHex } from "../../types/bytes.ts";
import type { ChainId, Height } from "../../types/ids.ts";
import { MARKET_EVENT_BYTES } from "../../types/markets/root_limits.ts";
import { ERROR_CODE_FIRST } from "../../types/modules/limits.ts";
import { HEIGHT_BYTES, HELLO, LANES, NUMBER_BYTES, ORDER_EVENT, PARTY, RECORD_TYPES, RESULT, setLong } from "../../types/rpc/order_link.ts";
import type { LanePosition, NodeCore } from "../rpc/core.ts";
import { nameResults } from "../rpc/modules/results.ts";
import type { OrderEvents, TriggerEvent } from "./interface.ts";
import type { Link } from "./link.ts";

export interface Result extends Pick<TransactionReceipt, "code" | "operationCodes"> {
  readonly height: Height;
  readonly place: LanePosition;
}

export type Naming = Pick<NodeCore, "declared" | "describeCode">;

const encoder = new TextEncoder();
const NO_DETAILS = new Uint8Array(0);

export function writeHello(link: Link, hello: { readonly chainId: ChainId; readonly height: Height; readonly openMax: number }): void {
  const at = link.begin(RECORD_TYPES.hello, HELLO.bytes);
  link.bytes.set(fromHex(hello.chainId), at + HELLO.chainId);
  setLong(link.view, at + HELLO.height, hello.height);
  link.view.setUint32(at + HELLO.openMax, hello.openMax, true);
}

export function writeAccepted(link: Link, number: number): void {
  const at = link.begin(RECORD_TYPES.accepted, NUMBER_BYTES);
  link.view.setUint32(at, number, true);
}

export function writeRefusal(link: Link, type: "refused" | "dropped", number: number, refusal: Refusal): void {
  const { code, canRetry, advice, retryAfterMs } = refusal;
  const json = encoder.encode(JSON.stringify({ code, canRetry, advice, retryAfterMs }));
  const at = link.begin(RECORD_TYPES[type], NUMBER_BYTES + json.length);
  link.view.setUint32(at, number, true);
  link.bytes.set(json, at + NUMBER_BYTES);
}

export function writeResult(link: Link, number: number, result: Result, naming: Naming): void {
  const { height, place, code, operationCodes } = result;
  const details = detailsOf(result, naming);
  const at = link.begin(RECORD_TYPES.result, RESULT.operationCodes + operationCodes.length + details.length);
  const { view, bytes } = link;
  view.setUint32(at, number, true);
  setLong(view, at + RESULT.height, height);
  view.setUint32(at + RESULT.position, place.position, true);
  view.setUint8(at + RESULT.lane, LANES.indexOf(place.lane));
  view.setUint8(at + RESULT.code, code);
  view.setUint16(at + RESULT.operationCount, operationCodes.length, true);
  bytes.set(operationCodes, at + RESULT.operationCodes);
  bytes.set(details, at + RESULT.operationCodes + operationCodes.length);
}

/** OL3: naming a module's own code takes the stored block, so such a result goes without names. */
function detailsOf(result: Result, naming: Naming): Uint8Array {
  const { builder, paid } = result.place;
  const isNamed = result.code !== 0 && result.operationCodes.every((each) => each < ERROR_CODE_FIRST);
  if (!isNamed && builder === undefined) return NO_DETAILS;
  const { codeName, operationCodeNames, advice } = isNamed ? nameResults(naming, result, () => undefined) : ({} as Record<string, never>);
  return encoder.encode(JSON.stringify({ codeName, operationCodeNames, advice, builder, paid: builder && String(paid) }));
}

/** `index`: among the block's events. */
export function writeEvent(link: Link, block: OrderEvents, index: number): void {
  const parties = block.partiesAt(index);
  const at = link.begin(RECORD_TYPES.event, ORDER_EVENT.parties + PARTY.bytes * parties.length);
  const { view, bytes } = link;
  setLong(view, at + ORDER_EVENT.height, block.height);
  setLong(view, at + ORDER_EVENT.timeMs, block.timeMs);
  view.setUint32(at + ORDER_EVENT.index, index, true);
  bytes.set(block.bytes.subarray(MARKET_EVENT_BYTES * index, MARKET_EVENT_BYTES * (index + 1)), at + ORDER_EVENT.event);
  for (const [position, party] of parties.entries()) bytes.set(party, at + ORDER_EVENT.parties + PARTY.bytes * position);
}

export function writeTrigger(link: Link, { fields }: TriggerEvent): void {
  const json = encoder.encode(JSON.stringify(fields));
  const at = link.begin(RECORD_TYPES.trigger, json.length);
  link.bytes.set(json, at);
}

/** `quote`: JSON, or nothing if the link has it already. */
export function writePrices(link: Link, height: Height, quote: Uint8Array = NO_DETAILS): void {
  const at = link.begin(RECORD_TYPES.prices, HEIGHT_BYTES + quote.length);
  setLong(link.view, at, height);
  link.bytes.set(quote, at + HEIGHT_BYTES);
}

export function writeHeight(link: Link, height: Height): void {
  const at = link.begin(RECORD_TYPES.height, HEIGHT_BYTES);
  setLong(link.view, at, height);
}
