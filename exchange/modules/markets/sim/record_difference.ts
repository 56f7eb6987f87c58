/** Compares the markets of a ledger with their model record by record, to explain why two roots differ. */

import type { StateSnapshot } from "../../../../types/application.ts";
import { concatBytes } from "../../../../types/bytes.ts";
import { bytesOfChunk } from "../../../../types/sync/chunk.ts";
import type { MarketsModel } from "./model.ts";
import { recordsOfMarkets } from "./model_root.ts";

const PAGE_RECORDS = 512;
const RECORD_BYTES = 128;

/** Describes the first differing record by its non-zero words. Returns undefined if the difference lies elsewhere. */
export function recordDifference({ chunks }: Pick<StateSnapshot, "chunks">, model: MarketsModel): string | undefined {
  const { meta: _, ...tables } = recordsOfMarkets(model);
  const pagesOf = (records: readonly Uint8Array[]): number => Math.ceil(records.length / PAGE_RECORDS);
  // The markets' tables follow the ledger's own.
  let next = chunks.length - Object.values(tables).reduce((sum, records) => sum + pagesOf(records), 0);
  for (const [name, records] of Object.entries(tables)) {
    const pages = chunks.slice(next, next + pagesOf(records)).map(bytesOfChunk);
    next += pages.length;
    const bytes = concatBytes(pages);
    for (const [slot, record] of records.entries()) {
      const own = wordsOf(bytes.subarray(slot * RECORD_BYTES, (slot + 1) * RECORD_BYTES));
      const expected = wordsOf(record);
      if (own !== expected) return `record ${slot} of ${name} has the words ${own || "–"}; in the model ${expected || "–"}`;
    }
  }
  return undefined;
}

function wordsOf(record: Uint8Array): string {
  const words = new Uint32Array(record.slice().buffer);
  return [...words].flatMap((word, at) => (word === 0 ? [] : [`${at}: ${word}`])).join(", ");
}
