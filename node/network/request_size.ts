/** Adapts the size of sync requests. A connection that is too slow for a request delivers nothing, so each missed deadline halves the
 *  size, down to one item, and each response doubles it again. */

import type { SyncRequest } from "../../types/sync/sync_request.ts";

export interface RequestSize {
  /** Truncates the request to the current size. */
  fit(request: SyncRequest): SyncRequest;
  onResponse(): void;
  onDeadline(): void;
}

/** Enough to reduce a range of 256 blocks to one. */
const HALVINGS_MAX = 8;

export function createRequestSize(): RequestSize {
  let halvings = 0;
  const part = (count: number): number => Math.ceil(count / 2 ** halvings);
  return {
    fit(request) {
      switch (request.type) {
        case "blocks":
          return { ...request, hashes: request.hashes.slice(0, part(request.hashes.length)) };
        case "transactions":
          return { ...request, hashes: request.hashes.slice(0, part(request.hashes.length)) };
        default:
          return request;
      }
    },
    onResponse() {
      halvings = Math.max(0, halvings - 1);
    },
    onDeadline() {
      halvings = Math.min(HALVINGS_MAX, halvings + 1);
    },
  };
}
