/** CL40: pages of trades and orders that never end within one timestamp. */

import { countOf } from "./connection.ts";
import type { Structure } from "./library.ts";

export interface Page {
  readonly sinceMs: number | undefined;
  readonly untilMs?: number | undefined;
  readonly count: number;
}

/** The first `count` items if the page has `sinceMs`, or else the last ones. `items` lie within its times, the oldest first. */
export function pageOf<Item>(items: readonly Item[], timeMsOf: (item: Item) => number, { sinceMs, untilMs, count }: Page): Item[] {
  if (items.length <= count) return [...items];
  if (sinceMs === undefined && untilMs === undefined) return items.slice(-count);
  const edgeMs = timeMsOf(items.at(sinceMs === undefined ? -count : count - 1) as Item);
  return items.filter((item) => (sinceMs === undefined ? timeMsOf(item) >= edgeMs : timeMsOf(item) <= edgeMs));
}

/** The same for CCXT's structures, with `since` and `limit` as the bot gave them. */
export function pageOfStructures(items: readonly Structure[], since: unknown, limit: unknown): Structure[] {
  const [sinceMs, count = Number.POSITIVE_INFINITY] = [countOf(since, "since"), countOf(limit, "limit")];
  const timeMsOf = ({ timestamp }: Structure): number => Number(timestamp ?? 0);
  const sorted = items.filter((item) => timeMsOf(item) >= (sinceMs ?? 0)).sort((a, b) => timeMsOf(a) - timeMsOf(b));
  return pageOf(sorted, timeMsOf, { sinceMs, count });
}
