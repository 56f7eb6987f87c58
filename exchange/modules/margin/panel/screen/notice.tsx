/** Says that the page's figures are stale, and since when. */

import { useHold } from "../../../../../client/dashboard/sending.ts";
import { clockText, dateText } from "../../../../../client/dashboard/words.ts";
import type { ScreenProps } from "./props.ts";

interface Staleness {
  readonly staleSinceMs: number | undefined;
  /** Of a book: the time of its block, and whether the next block is overdue. */
  readonly blockMs?: number | undefined;
  readonly isStalled?: boolean;
}

/** Undefined while all sources are live. LG16: otherwise the page sends nothing. */
export function useStaleText({ trouble }: Pick<ScreenProps, "trouble">, sources: readonly Staleness[]): string | undefined {
  const lostMs = sources.flatMap(({ staleSinceMs }) => staleSinceMs ?? []);
  const isStale = lostMs.length > 0 || sources.some(({ isStalled }) => isStalled);
  const why = trouble ?? (lostMs.length === 0 ? "The node has no new blocks." : "The node does not respond. This page keeps trying.");
  const fromMs = Math.min(...lostMs, ...sources.flatMap(({ blockMs }) => blockMs ?? []));
  const text = isStale ? `${why} The figures are stale: they are from ${timeText(fromMs)}.` : trouble;
  useHold(text);
  return text;
}

const timeText = (timeMs: number): string => (Date.now() - timeMs < 43_200_000 ? clockText(timeMs).slice(0, 8) : dateText(timeMs));

export function Notice({ text }: { readonly text: string | undefined }) {
  return (
    <p role="status" class="stalled">
      {text}
    </p>
  );
}

export const Loading = () => (
  <p role="status" class="panel">
    Loading…
  </p>
);
