/** X230: turns the times and the cursor of a request for a history into positions. */

import { Height } from "../../../../types/ids.ts";
import { type EventPosition, parseEventPosition } from "../../../../types/rpc/values.ts";

export interface HistoryFilter {
  readonly market?: number | undefined;
  readonly fromMs?: number | undefined;
  readonly toMs?: number | undefined;
  readonly before?: string | undefined;
  readonly count: number;
}

export interface KnownHeights {
  readonly first: Height;
  readonly height: Height;
  /** For a height from `first` to `height`. */
  timeAt(height: number): number | undefined;
}

/** A page looks through at most so many entries for those of one market. */
export const SCANNED_MAX = 1_024;

/** The positions from `fromHeight` on and below `before`. */
export function rangeOf(filter: HistoryFilter, known: KnownHeights): { readonly fromHeight: Height; readonly before: EventPosition } {
  const { fromMs, toMs } = filter;
  const end = { height: toMs === undefined ? Height.next(known.height) : firstHeightAt(toMs + 1, known), index: 0 };
  const cursor = filter.before === undefined ? end : parseEventPosition(filter.before);
  return {
    fromHeight: fromMs === undefined ? known.first : firstHeightAt(fromMs, known),
    before: cursor.height < end.height ? cursor : end,
  };
}

export const cursorOf = ({ height, index }: { readonly height: number; readonly index: number }): string => `${height}.${index}`;

/** The first known height with this time or a later one, or else the height after the last. */
function firstHeightAt(timeMs: number, known: KnownHeights): Height {
  let low = known.first as number;
  let high = known.height + 1;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if ((known.timeAt(middle) ?? 0) < timeMs) low = middle + 1;
    else high = middle;
  }
  return Height.of(high);
}
