/** CT8: what a node learns from a request, as a line of text. It leaves out only what differs between any two accounts: keys, hashes,
 *  signatures, ids that come from a clock, random nonces (CL50), and the bytes of a ciphertext. */

import { toHex } from "../../../types/bytes.ts";
import { RECORD_TYPES, recordsIn } from "../../../types/rpc/order_link.ts";
import { sealedEnvelopeCodec } from "../../../types/sealing/envelope.ts";
import { transactionBatchCodec } from "../../../types/transactions/transaction_list.ts";
import type { Sent } from "./runtime/wire.ts";

/** A request as `describeSent` gives it, with the time and the chain's height when it was sent. */
export interface Seen {
  readonly ms: number;
  readonly height: number;
  readonly text: string;
}

/** From the call until its order is final. */
type Window = Readonly<Record<"startMs" | "finalHeight", number>>;

/** Twins run one after the other, so an edge of the window can fall between their equal requests. */
const SKEW_MS = 1;

export const within = (all: readonly Seen[], { startMs, finalHeight }: Window): readonly Seen[] =>
  all.filter(({ ms, height }) => ms >= startMs && height < finalHeight);

/** The first request of the window that the other twin has not sent as often. */
export function findExtra(own: readonly Seen[], other: readonly Seen[], window: Window): Seen | undefined {
  const seen = within(own, window);
  const endMs = (seen.at(-1)?.ms ?? 0) + SKEW_MS;
  const left = other.filter(({ ms, height }) => ms >= window.startMs - SKEW_MS && (height < window.finalHeight || ms <= endMs));
  return seen.find(({ text }) => {
    const at = left.findIndex((each) => each.text === text);
    if (at >= 0) left.splice(at, 1);
    return at < 0;
  });
}

/** `keys` are those of the sender's account and its agents. Each is told from the others by its position. */
export function describeSent({ method, url, headers, body }: Sent, keys: readonly string[]): string {
  const text = [method, url.slice(url.indexOf("/", 8)), ...new Headers(headers), ...partsOf({ method, body }).map(describeBytes)].join(" ");
  return keys
    .reduce((rest, key, at) => rest.replaceAll(key, `KEY${at}`), text)
    .replace(/\b[0-9a-f]{64}\b/g, "HASH")
    .replace(/\b\d{13,16}\b/g, "ID");
}

export const partsOf = ({ method, body }: Pick<Sent, "method" | "body">): readonly Uint8Array[] =>
  body === undefined ? [] : method === "frame" ? recordsOf(body) : transactionsOf(body);

function recordsOf(frame: Uint8Array): readonly Uint8Array[] {
  const records = recordsIn(new DataView(frame.buffer, frame.byteOffset, frame.length), frame.length);
  return records?.every(({ type }) => type === RECORD_TYPES.transaction)
    ? records.map(({ start, end }) => frame.subarray(start, end))
    : [frame];
}

function transactionsOf(body: Uint8Array): readonly Uint8Array[] {
  const batch = transactionBatchCodec.decode(body);
  return batch.ok ? batch.value : [body];
}

/** Anything but an envelope counts with all its bytes. */
function describeBytes(bytes: Uint8Array): string {
  const envelope = sealedEnvelopeCodec.decode(bytes);
  if (!envelope.ok) return `[readable: ${toHex(bytes)}]`;
  const { sender, gasLimit, fee, expiryHeight } = envelope.value;
  return `[encrypted: ${bytes.length} bytes from ${sender}, gas limit ${gasLimit}, fee ${fee}, expiry ${expiryHeight}]`;
}
