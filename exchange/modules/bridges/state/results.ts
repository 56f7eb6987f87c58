/** The two rings of result bytes (BR4): `results` for the peer's packets, and `outcomes` for ours. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { concatBytes, toHex } from "../../../../types/bytes.ts";
import { readResults } from "../crypto/relay_proofs.ts";
import { pageOf } from "../wire/packet.ts";
import { OUTBOX_RECORDS, PAGE_RESULTS } from "../wire/terms.ts";
import type { End } from "./context.ts";

/** Behind the newest page, so many pages hold at least OUTBOX_RECORDS results. */
const PAGES_BEHIND = Math.ceil(OUTBOX_RECORDS / PAGE_RESULTS);

const UNKNOWN = 0xff;

/** Writes the results of consecutive packets. They follow the last one that was written, or replace the end of its page. */
export function writeResults({ context, bridge }: End, ring: "results" | "outcomes", first: number, codes: Uint8Array): void {
  const table = context.tables[ring];
  for (let written = 0; written < codes.length;) {
    const [page, offset] = [pageOf(first + written), (first + written) % PAGE_RESULTS];
    const part = codes.subarray(written, written + PAGE_RESULTS - offset);
    if (offset === 0 && page > PAGES_BEHIND) table.delete({ bridge, page: page - PAGES_BEHIND - 1 });
    // A thaw may go back to a page that is gone. Its earlier results are then unknown.
    const before = table.get({ bridge, page })?.codes.subarray(0, offset) ?? new Uint8Array(offset).fill(UNKNOWN);
    table.put({ bridge, page }, { codes: concatBytes([before, part]) });
    written += part.length;
  }
}

/** BR34: forgets the results from this packet on. */
export function cutResults({ context, bridge, record }: End, packet: number): void {
  const table = context.tables.results;
  const codes = table.get({ bridge, page: pageOf(packet) })?.codes.subarray(0, packet % PAGE_RESULTS);
  for (let page = pageOf(packet); page <= pageOf(record.received); page++) table.delete({ bridge, page });
  if (codes !== undefined) table.put({ bridge, page: pageOf(packet) }, { codes });
}

/** BR31: hashes the results that the peer may still lack. Returns false if some of them are gone. */
export function hashResults({ context, bridge, record }: End): boolean {
  const results = readResults((page) => context.tables.results.get({ bridge, page })?.codes, record);
  record.resultsHash = toHex(sha256(results));
  return results.length === record.received - record.acknowledged;
}
