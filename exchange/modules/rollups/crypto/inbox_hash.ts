/** OR3: the hash chain over a rollup's inbox. With it one proven batch record vouches for all the entries that the batch takes. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { BatchRecord } from "../api.ts";
import { encodeInboxEntry, type InboxEntry } from "../wire/entries.ts";

export const inboxHashAfter = (before: string, entry: InboxEntry): string =>
  toHex(sha256(concatBytes([fromHex(before), encodeInboxEntry(entry)])));

/** Whether these are the batch's inbox entries, in their order. */
export const isInboxOf = (batch: BatchRecord, entries: readonly InboxEntry[]): boolean =>
  entries.reduce(inboxHashAfter, batch.inboxHashBefore) === batch.inboxHashAfter;
