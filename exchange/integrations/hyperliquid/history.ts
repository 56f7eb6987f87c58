/** Reads the pages of one of the node's histories (HG13). */

import { pause } from "../../../client/events.ts";
import { sha256 } from "../../../crypto/hashes.ts";
import { toHex } from "../../../types/bytes.ts";
import { HISTORY_PAGE_MAX } from "../../types/markets/history_routes.ts";
import type { Context } from "./context.ts";

/** HG19: the node's histories name no transaction, so an entry's `hash` is that of a text which only this entry has. */
export const hashOf = (name: string): string => `0x${toHex(sha256(new TextEncoder().encode(name)))}`;

/** As on Hyperliquid, older entries are out of reach. */
export const HISTORY_ROWS_MAX = 10_000;

/** A page may be short or empty. */
const REQUESTS_MAX = 200;
const INDEX_PAUSE_MS = 10;

interface Page<Row> {
  readonly toHeight: number;
  readonly next: string | null;
  readonly rows: readonly Row[];
}

/** The newest first. It waits for the index to reach the last block that the gateway has reported, for about two seconds at most. */
export async function readHistory<Row>(
  { manager, signal }: Context,
  read: (page: { readonly before: string | undefined; readonly count: number }) => Promise<Page<Row>>,
  countMax = HISTORY_ROWS_MAX,
): Promise<readonly Row[]> {
  const { height } = manager;
  const count = Math.min(countMax, HISTORY_PAGE_MAX);
  let page = await read({ before: undefined, count });
  for (let requests = 1; page.toHeight < height && requests < REQUESTS_MAX && !signal.aborted; requests++) {
    await pause(INDEX_PAUSE_MS, signal);
    page = await read({ before: undefined, count });
  }
  const rows = [...page.rows];
  for (let requests = 1; page.next !== null && rows.length < countMax && requests < REQUESTS_MAX; requests++) {
    page = await read({ before: page.next, count });
    rows.push(...page.rows);
  }
  return rows;
}
