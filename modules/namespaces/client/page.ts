/** SQ3: verifies a page of entries against the head behind its last one. Pure. */

import { dataHashOf, nextHeadOf } from "../crypto/namespace_log.ts";
import type { EntriesPage, ServedEntry } from "../wire/entries_route.ts";

/** A namespace after so many entries. */
export interface Checkpoint {
  readonly count: number;
  readonly head: string;
}

/** The entries from the index `from` up to a checkpoint that is proven. */
export interface PageRequest {
  readonly from: number;
  readonly end: Checkpoint;
  readonly hasData: boolean;
}

export interface VerifiedPage {
  /** The checkpoint before the first entry. It is as certain as the one behind the last. */
  readonly start: Checkpoint;
  /** Those before the first one that lacks its data, each with the head after it. At least one, if data was asked for. */
  readonly entries: readonly (ServedEntry & { readonly data: Uint8Array; readonly head: string })[];
}

/** Returns what is wrong with the page, or what it proves. */
export function verifyPage({ previous, entries }: EntriesPage, { from, end, hasData }: PageRequest): VerifiedPage | string {
  const range = `the entries ${from} to ${end.count - 1}`;
  if (previous === null || entries.length !== end.count - from) return `it sent ${entries.length} entries for ${range}`;
  const withData: VerifiedPage["entries"][number][] = [];
  let head = previous;
  for (const [at, entry] of entries.entries()) {
    head = nextHeadOf(head, entry);
    const { data } = entry;
    if (data === null || withData.length < at) continue;
    if (dataHashOf(data) !== entry.dataHash) return `the data of entry ${from + at} does not have its hash`;
    withData.push({ ...entry, data, head });
  }
  if (head !== end.head) return `${range} do not hash to the certified head`;
  if (hasData && withData.length === 0) return `it withheld the data of entry ${from}`;
  return { start: { count: from, head: previous }, entries: withData };
}
