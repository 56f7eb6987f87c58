/** The effect of a fault on the chain while it lasted. */

import type { Look, RecordedFault } from "./record.ts";

/** The longest time without a new final block while the fault was active. */
export function longestStallOf({ fromMs, toMs }: Pick<RecordedFault, "fromMs" | "toMs">, looks: readonly Look[]): number {
  const gains = looks.flatMap(({ atMs, finalHeight }, index) =>
    finalHeight > (looks[index - 1]?.finalHeight ?? finalHeight) ? [atMs] : [],
  );
  const edges = [fromMs, ...gains.filter((atMs) => atMs > fromMs && atMs <= toMs), toMs];
  return Math.max(...edges.slice(1).map((atMs, index) => atMs - (edges[index] ?? 0)));
}
