/** Bounds on what declared modules do. They decide result codes, so validators must agree on them. */

import { QUERY_WORK_MAX } from "../../types/modules/limits.ts";
import type { WorkBounds } from "./interface.ts";

/** MK7: the bounds of a module that declares none of its own. */
export const WORK_DEFAULTS: WorkBounds = {
  operation: 1_024,
  query: QUERY_WORK_MAX,
  activate: 2 ** 24,
  beginBlock: 65_536,
  endBlock: 65_536,
  rebuild: 2 ** 30,
  admit: 16,
  price: 16,
  callback: 2 ** 30,
  urgent: 1_024,
};

export const PAGE_ENTRIES_MAX = 1_000;
/** A page of an unordered table ends after so many free entries. */
export const PAGE_SKIPS_MAX = 256;

/** MK13: once the events of a block reach either bound, an operation that emits another one fails. */
export const BLOCK_EVENTS_MAX = 2 ** 18;
export const BLOCK_EVENT_BYTES_MAX = 16 * 1024 * 1024;

/** The result of a block reports at most so many failures of handlers, and so much text for each. */
export const BLOCK_FAILURES_MAX = 16;
export const FAILURE_LENGTH_MAX = 4_096;

/** A fee stays below this, so that arithmetic on it is exact (L25). */
export const FEE_LIMIT = 2 ** 44;
