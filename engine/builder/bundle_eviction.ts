/** Eviction from a full bundle pool (P3). A bundle is valued by its last simulation, not by its declared tip.
 *  Failed bundles are evicted first. Next come unmeasured ones, while they hold at least their quota of the pool, and then those worth
 *  less than the new bundle's tip. So an unmeasured bundle always gets a slot, but a flood of them, or of false tips, displaces measured
 *  bundles only up to the quota. Within a category the oldest goes first, except that valuable bundles go by lowest worth. */

import type { Bundle, BundleId } from "./bundle.ts";

export interface Measured {
  readonly bundle: Bundle;
  /** Ascends in order of arrival. */
  readonly arrival: number;
  readonly worth: bigint;
  /** `worthless`: the last simulation found it so. */
  readonly measure: "none" | "worthless" | "worthy";
}

/** Unmeasured bundles have a quota of one in this many slots and bytes. */
const UNMEASURED_SHARE = 4;

/** The bundles to evict; undefined if the new bundle cannot be made to fit. */
export function planEviction(
  entries: readonly Measured[],
  newcomer: Pick<Bundle, "tip" | "bytes">,
  limits: { readonly countMax: number; readonly bytesMax: number },
): readonly BundleId[] | undefined {
  let countOver = entries.length + 1 - limits.countMax;
  let bytesOver = bytesOf(entries) + newcomer.bytes - limits.bytesMax;
  if (countOver <= 0 && bytesOver <= 0) return [];
  const [failed, unmeasured, worthy] = [classOf(entries, "worthless"), classOf(entries, "none"), classOf(entries, "worthy")];
  const countShare = Math.ceil(limits.countMax / UNMEASURED_SHARE);
  const bytesShare = Math.ceil(limits.bytesMax / UNMEASURED_SHARE);
  let unmeasuredBytes = bytesOf(unmeasured);
  const leaving: BundleId[] = [];
  while (countOver > 0 || bytesOver > 0) {
    const isShareFull = unmeasured.length >= countShare || unmeasuredBytes >= bytesShare;
    const [cheapest] = worthy;
    let next = failed.shift();
    if (next === undefined && isShareFull) {
      next = unmeasured.shift();
      unmeasuredBytes -= next?.bundle.bytes ?? 0;
    } else if (next === undefined && cheapest !== undefined && cheapest.worth < newcomer.tip) next = worthy.shift();
    if (next === undefined) return undefined;
    leaving.push(next.bundle.id);
    countOver--;
    bytesOver -= next.bundle.bytes;
  }
  return leaving;
}

function classOf(entries: readonly Measured[], measure: Measured["measure"]): Measured[] {
  return entries.filter((entry) => entry.measure === measure).sort(compareForEviction);
}

function compareForEviction(left: Measured, right: Measured): number {
  if (left.worth !== right.worth) return left.worth < right.worth ? -1 : 1;
  return left.arrival - right.arrival;
}

function bytesOf(entries: readonly Measured[]): number {
  return entries.reduce((sum, { bundle }) => sum + bundle.bytes, 0);
}
