/** Order links (OL1): their route, and the records that their messages hold. node/orders/MESSAGES.md describes each field. */

import type { Height } from "../ids.ts";
import { TRANSACTION_BYTES_MAX } from "../limits.ts";
import { t } from "../schema/index.ts";
import { defineRoute, parameter } from "./route.ts";
import { accountParameter, HEIGHT_MAX } from "./values.ts";

export const orderLinkRoute = defineRoute({
  method: "GET",
  path: "/v1/orders",
  summary: "An order link: a WebSocket that takes transactions, and sends their results and one account's fills",
  parameters: {
    account: parameter(accountParameter("account must be 64 lower-case hex digits").describe("sends the events of this account's orders"), {
      isOptional: true,
    }),
    from: parameter(t.integer<Height>(1, HEIGHT_MAX).describe("the first height of those events; defaults to the next block"), {
      isOptional: true,
      error: "from must be a height from 1 on",
    }),
    acks: parameter(t.integer(0, 1).describe("1: reports each transaction that is accepted"), { default: 0 }),
    prices: parameter(t.integer(0, 1).describe("1: sends the height twice a second, and the fees when they change"), { default: 0 }),
    heights: parameter(t.integer(0, 1).describe("1: with an account, reports the height of every block"), { default: 0 }),
    triggers: parameter(t.integer(0, 1).describe("1: with an account, also sends the changes of its triggers"), { default: 0 }),
  },
  advice: "for example ?account=ID&from=7; leave out both for results alone",
  contentType: "application/octet-stream",
  response: t.string,
  otherResponses: { 101: { description: "the WebSocket is open" } },
  errors: { notFound: "the chain has no ledger, or the node has no events from that height" },
});

/** A record is its type (1 byte), the length of its body (3 bytes) and that body. All integers are little-endian. */
export const RECORD_HEAD_BYTES = 4;

export const RECORD_TYPES = {
  transaction: 1,
  hello: 2,
  accepted: 3,
  refused: 4,
  dropped: 5,
  result: 6,
  event: 7,
  height: 8,
  prices: 9,
  trigger: 10,
} as const;

/** Offsets in the bodies. `accepted`, `refused`, `dropped` and `result` begin with the transaction's number, in 4 bytes. */
export const NUMBER_BYTES = 4;
export const HELLO = { chainId: 0, height: 32, openMax: 40, bytes: 44 } as const;
export const RESULT = { height: 4, position: 12, lane: 16, code: 17, operationCount: 18, operationCodes: 20 } as const;
export const ORDER_EVENT = { height: 0, timeMs: 8, index: 16, event: 20, parties: 84 } as const;
export const PARTY = { owner: 0, number: 32, bytes: 36 } as const;
export const HEIGHT_BYTES = 8;

/** By their number in a result. */
export const LANES = ["open", "sealed", "bundle"] as const;

/** OL7: the limits of a client's message. */
export const LINK_MESSAGE_BYTES_MAX = TRANSACTION_BYTES_MAX + RECORD_HEAD_BYTES;
export const LINK_MESSAGE_RECORDS_MAX = 1_024;

/** RFC 6455, 7.4. */
export const LINK_CLOSE_CODES = { malformed: 1008, tryAgainLater: 1013 } as const;

export interface LinkRecord {
  readonly type: number;
  /** Where its body lies in the message. */
  readonly start: number;
  readonly end: number;
}

/** Undefined if the message ends within a record, or has more than `countMax`. */
export function recordsIn(message: DataView, countMax: number): readonly LinkRecord[] | undefined {
  const records: LinkRecord[] = [];
  for (let at = 0; at < message.byteLength;) {
    const start = at + RECORD_HEAD_BYTES;
    if (start > message.byteLength || records.length === countMax) return undefined;
    const head = message.getUint32(at, true);
    at = start + (head >>> 8);
    if (at > message.byteLength) return undefined;
    records.push({ type: head & 0xff, start, end: at });
  }
  return records;
}

export const recordHeadOf = (type: number, bodyBytes: number): number => type + 256 * bodyBytes;

export function transactionsMessageOf(transactions: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const message = new Uint8Array(transactions.reduce((sum, { length }) => sum + RECORD_HEAD_BYTES + length, 0));
  const view = new DataView(message.buffer);
  let at = 0;
  for (const bytes of transactions) {
    view.setUint32(at, recordHeadOf(RECORD_TYPES.transaction, bytes.length), true);
    message.set(bytes, at + RECORD_HEAD_BYTES);
    at += RECORD_HEAD_BYTES + bytes.length;
  }
  return message;
}

/** For heights and times, which are below 2^53. */
export const getLong = (view: DataView, at: number): number => view.getUint32(at, true) + 2 ** 32 * view.getUint32(at + 4, true);

export function setLong(view: DataView, at: number, value: number): void {
  view.setUint32(at, value % 2 ** 32, true);
  view.setUint32(at + 4, Math.floor(value / 2 ** 32), true);
}
