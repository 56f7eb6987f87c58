/** Says that the page's figures are stale, and since when. */

import { clockText } from "../../../../client/dashboard/words.ts";
import type { ScreenProps } from "./props.ts";

interface Staleness {
  readonly staleSinceMs: number | undefined;
  readonly stalledSinceMs?: number | undefined;
}

/** Undefined while all sources are live. */
export function staleTextOf({ trouble }: ScreenProps, sources: readonly Staleness[]): string | undefined {
  const lostMs = sources.find((each) => each.staleSinceMs !== undefined)?.staleSinceMs;
  const sinceMs = lostMs ?? sources.find((each) => each.stalledSinceMs !== undefined)?.stalledSinceMs;
  if (sinceMs === undefined) return trouble;
  const why = trouble ?? (lostMs === undefined ? "The node has no new blocks." : "The node does not respond. This page keeps trying.");
  return `${why} The figures are stale: they are from ${clockText(sinceMs).slice(0, 8)}.`;
}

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
