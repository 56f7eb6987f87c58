/** OR3: the hash chain over a rollup's inbox. With it one proven batch record vouches for all the entries that the batch takes. */

import { concatBytes, fromHex, toHex } from "../../types/bytes.ts";
import { encodeInboxEntry, type InboxEntry } from "../../types/rollups/entries.ts";
import type { BatchRecord } from "../../types/rollups/rollups.ts";
import { sha256 } from "../hashes.ts";

export const inboxHashAfter = (before: string, entry: InboxEntry): string =>
  toHex(sha256(concatBytes([fromHex(before), encodeInboxEntry(entry)])));

/** Whether these are the batch's inbox entries, in their order. */
export const isInboxOf = (batch: BatchRecord, entries: readonly InboxEntry[]): boolean =>
  entries.reduce(inboxHashAfter, batch.inboxHashBefore) === batch.inboxHashAfter;
