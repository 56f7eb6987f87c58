/** How much to ask for at once. A line that is too slow for what was asked gives nothing, so after each deadline that is missed requests
 *  ask for half as much, down to one thing; after each answer for twice as much again. */

import type { SyncRequest } from "../../types/sync/sync_request.ts";

export interface RequestSize {
  /** The request, cut to the first part of what it names. */
  fit(request: SyncRequest): SyncRequest;
  onAnswer(): void;
  onDeadline(): void;
}

/** 256 blocks in a range need no more. */
const HALVINGS_MAX = 8;

export function createRequestSize(): RequestSize {
  let halvings = 0;
  const part = (count: number): number => Math.ceil(count / 2 ** halvings);
  return {
    fit(request) {
      switch (request.type) {
        case "finalBlocks":
          return { ...request, count: part(request.count) };
        case "blocks":
          return { ...request, hashes: request.hashes.slice(0, part(request.hashes.length)) };
        case "transactions":
          return { ...request, hashes: request.hashes.slice(0, part(request.hashes.length)) };
        default:
          return request;
      }
    },
    onAnswer() {
      halvings = Math.max(0, halvings - 1);
    },
    onDeadline() {
      halvings = Math.min(HALVINGS_MAX, halvings + 1);
    },
  };
}
