/** The bytes in which nodes, sequencers and verifiers keep a batch: its time (8), the number of its inbox entries (2), these, and its calls. */

import { concatBytes } from "../../../../types/bytes.ts";
import { t } from "../../../../types/schema/index.ts";
import { type BatchData, decodeInboxEntry, encodeInboxEntry, INBOX_ENTRY_BYTES, type InboxEntry, isCallFuel } from "./entries.ts";
import { BATCH_ENTRIES_MAX, CALL_BYTES } from "./terms.ts";

const HEAD_BYTES = 10;
export const BATCH_BYTES_MAX = HEAD_BYTES + BATCH_ENTRIES_MAX * (INBOX_ENTRY_BYTES + CALL_BYTES);

export function encodeBatch({ timeMs, inbox, calls }: BatchData): Uint8Array {
  const head = new Uint8Array(HEAD_BYTES);
  t.u64.encode(timeMs, head, 0);
  t.u16.encode(inbox.length, head, 8);
  return concatBytes([head, ...inbox.map(encodeInboxEntry), calls]);
}

/** Undefined for bytes that are no batch with at least one entry. */
export function decodeBatch(bytes: Uint8Array): BatchData | undefined {
  if (bytes.length <= HEAD_BYTES || bytes.length > BATCH_BYTES_MAX) return undefined;
  const [timeMs, count = 0] = [t.u64.decode(bytes, 0), t.u16.decode(bytes, 8)];
  const offsetOf = (entry: number): number => HEAD_BYTES + entry * INBOX_ENTRY_BYTES;
  if (timeMs === undefined || offsetOf(count) > bytes.length || (bytes.length - offsetOf(count)) % CALL_BYTES !== 0) return undefined;
  const inbox = Array.from({ length: count }, (_, entry) => decodeInboxEntry(bytes.subarray(offsetOf(entry), offsetOf(entry + 1))));
  const isEntry = (entry: InboxEntry | undefined): entry is InboxEntry => entry !== undefined && isCallFuel(entry.fuel);
  return inbox.every(isEntry) ? { timeMs, inbox, calls: bytes.subarray(offsetOf(count)) } : undefined;
}
