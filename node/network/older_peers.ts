/** Catch-up from nodes of release 35ac78c, during a rolling upgrade. They serve ranges of final blocks and single blocks, but no header
 *  pages, so requests and responses are translated. They cannot serve a certificate that covers more than 4,352 heights. */

import { hashHeader } from "../../crypto/hashes.ts";
import { RANGE_BLOCKS_MAX } from "../../types/limits.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";

type Ask = (request: SyncRequest) => Promise<SyncResponse>;
type Asked<Type extends SyncRequest["type"]> = Extract<SyncRequest, { readonly type: Type }>;

/** Serves `request` by means of the older request types. */
export function askOlder(request: Asked<"headers"> | Asked<"blocks">, ask: Ask): Promise<SyncResponse> {
  return request.type === "headers" ? headersOf(request, ask) : blocksOf(request, ask);
}

/** Fetches a range upwards from `fromHeight` with its own proof, whatever block was named, because fetching single headers would be
 *  slower than the chain grows. Only a block that is not final at the peer is fetched by hash. */
async function headersOf({ fromHeight, last }: Asked<"headers">, ask: Ask): Promise<SyncResponse> {
  const range = await ask({ type: "finalBlocks", fromHeight, count: RANGE_BLOCKS_MAX });
  if (range.type === "finalBlocks" && range.blocks.length > 0) {
    const headers = [...range.blocks.map(({ header }) => header), ...range.trailingHeaders];
    return { type: "headers", headers, certificate: range.commitCertificate };
  }
  const answer = last === undefined ? undefined : await ask({ type: "block", hash: last });
  const block = answer?.type === "block" ? answer.block : undefined;
  return { type: "headers", headers: block === undefined ? [] : [block.header], certificate: undefined };
}

async function blocksOf({ fromHeight, hashes, openingsFrom }: Asked<"blocks">, ask: Ask): Promise<SyncResponse> {
  const range = await ask({ type: "finalBlocks", fromHeight, count: hashes.length });
  if (range.type === "finalBlocks") {
    const differing = range.blocks.findIndex(({ header }, index) => hashHeader(header) !== hashes[index]);
    const count = differing < 0 ? range.blocks.length : differing;
    const openings = range.openings.slice(0, count);
    if (count > 0 && openingsFrom > 0) return { type: "blocks", blocks: [], openings: openings.map((all) => all.slice(openingsFrom)) };
    if (count > 0) return { type: "blocks", blocks: range.blocks.slice(0, count), openings };
  }
  // The blocks are not final at the peer, so they are fetched one at a time.
  const [hash] = hashes;
  const answer = hash === undefined || openingsFrom > 0 ? undefined : await ask({ type: "block", hash });
  const block = answer?.type === "block" ? answer.block : undefined;
  return { type: "blocks", blocks: block === undefined ? [] : [block], openings: block === undefined ? [] : [[]] };
}
