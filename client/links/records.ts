/** Reads the records that a node sends over an order link. A reader returns undefined for a record that is too short or malformed. */

import type { Refusal } from "../../types/application.ts";
import { toHex } from "../../types/bytes.ts";
import { type FeeQuote, feesRoute } from "../../types/fees/routes.ts";
import { type AccountId, type ChainId, type Height, parseHash } from "../../types/ids.ts";
import { getLong, HEIGHT_BYTES, HELLO, LANES, type LinkRecord, NUMBER_BYTES, RESULT } from "../../types/rpc/order_link.ts";
import type { ExecutedStatus } from "../answers.ts";
import { integerOf, type JsonObject, listOf, objectOf, textOf } from "../json.ts";

const decoder = new TextDecoder();

export const bytesIn = (view: DataView, start: number, end: number): Uint8Array =>
  new Uint8Array(view.buffer, view.byteOffset + start, end - start);

export function helloOf(view: DataView, { start, end }: LinkRecord): { readonly chainId: ChainId; readonly openMax: number } | undefined {
  if (end - start < HELLO.bytes) return undefined;
  const chainId = toHex<ChainId>(bytesIn(view, start + HELLO.chainId, start + HELLO.height));
  return { chainId, openMax: view.getUint32(start + HELLO.openMax, true) };
}

export function refusalIn(view: DataView, { start, end }: LinkRecord): Pick<Refusal, "code" | "retryAfterMs"> | undefined {
  const json = jsonIn(view, start + NUMBER_BYTES, end);
  const code = textOf(json?.code);
  return code === undefined ? undefined : { code, retryAfterMs: integerOf(json?.retryAfterMs) };
}

/** Undefined also for a failure without names, which only the HTTP route has (OL3). */
export function resultOf(view: DataView, { start, end }: LinkRecord): ExecutedStatus | undefined {
  const codesStart = start + RESULT.operationCodes;
  const codesEnd = codesStart > end ? codesStart : codesStart + view.getUint16(start + RESULT.operationCount, true);
  if (codesEnd > end) return undefined;
  const operationCodes: number[] = [];
  for (let at = codesStart; at < codesEnd; at++) operationCodes.push(view.getUint8(at));
  const [code, lane] = [view.getUint8(start + RESULT.code), LANES[view.getUint8(start + RESULT.lane)]];
  const height = getLong(view, start + RESULT.height) as Height;
  const details = codesEnd === end ? NO_DETAILS : jsonIn(view, codesEnd, end);
  if (details === undefined || lane === undefined || !Number.isSafeInteger(height)) return undefined;
  const isOk = code === 0 && operationCodes.every((each) => each === 0);
  const codeName = isOk ? "ok" : textOf(details.codeName);
  const operationCodeNames = isOk ? operationCodes.map(() => "ok") : listOf(details.operationCodeNames, textOf, operationCodes.length);
  if (codeName === undefined || operationCodeNames === undefined) return undefined;
  const [advice, paid = ""] = [textOf(details.advice), textOf(details.paid)];
  return {
    type: "executed",
    height,
    code,
    codeName,
    operationCodes,
    operationCodeNames,
    ...(advice && { advice }),
    lane,
    position: view.getUint32(start + RESULT.position, true),
    builder: details.builder === undefined ? undefined : parseHash<AccountId>(textOf(details.builder) ?? ""),
    paid: /^\d{1,39}$/.test(paid) ? BigInt(paid) : 0n,
  };
}

/** OL4: what a node has last pushed, and when. */
export interface PushedPrices {
  readonly height: Height;
  readonly quote: FeeQuote | undefined;
  readonly atMs: number;
}

/** A record without a quote confirms the one before it. */
export function pricesOf(view: DataView, { start, end }: LinkRecord, before: PushedPrices | undefined): PushedPrices | undefined {
  const quoteStart = start + HEIGHT_BYTES;
  if (quoteStart > end) return undefined;
  const quote = quoteStart === end ? before?.quote : feesRoute.response.read(jsonIn(view, quoteStart, end));
  return { height: getLong(view, start) as Height, quote, atMs: performance.now() };
}

const NO_DETAILS: JsonObject = {};

export function jsonIn(view: DataView, start: number, end: number): JsonObject | undefined {
  try {
    return objectOf(JSON.parse(decoder.decode(bytesIn(view, start, end))));
  } catch {
    return undefined;
  }
}
