/** The effect of each fault on the chain: the longest stall while it lasted, and the time to recover after it. */

import type { Look, RecordedFault } from "./record.ts";

export interface Effect {
  /** The longest time without a new final block while the fault was active. */
  readonly stillMs: number;
  /** The time from the fault's end to the next new final block. "never": none came. "covered": another fault was active by then. */
  readonly recovery: number | "never" | "covered";
}

export function effectOf(
  fault: RecordedFault,
  { faults, looks }: { readonly faults: readonly RecordedFault[]; readonly looks: readonly Look[] },
): Effect {
  const gains = gainsOf(looks);
  const inside = gains.filter((atMs) => atMs > fault.fromMs && atMs <= fault.toMs);
  const edges = [fault.fromMs, ...inside, fault.toMs];
  const stillMs = Math.max(...edges.slice(1).map((atMs, index) => atMs - (edges[index] ?? 0)));
  const next = gains.find((atMs) => atMs > fault.toMs);
  const isCovered = faults.some((other) => other !== fault && other.fromMs <= fault.toMs && other.toMs > fault.toMs);
  if (isCovered) return { stillMs, recovery: "covered" };
  return { stillMs, recovery: next === undefined ? "never" : next - fault.toMs };
}

/** The times at which a new height was seen. */
export function gainsOf(looks: readonly Look[]): readonly number[] {
  return looks.flatMap(({ atMs, finalHeight }, index) => (finalHeight > (looks[index - 1]?.finalHeight ?? finalHeight) ? [atMs] : []));
}
