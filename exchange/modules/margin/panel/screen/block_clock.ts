/** LG16: the age of a figure is that of its block, and not the time since the page has read it. */

/** The light client accepts no older block either. */
const AHEAD_MS_MAX = 30_000;

export function createBlockClock() {
  /** How far the device's clock is ahead of the chain's, as the last block that the page saw arrive has shown. */
  let aheadMs = 0;
  return {
    ageMsOf(blockMs: number, { nowMs, hasJustArrived }: { readonly nowMs: number; readonly hasJustArrived: boolean }): number {
      // A larger distance is that of a node which is catching up.
      if (hasJustArrived) aheadMs = Math.min(AHEAD_MS_MAX, nowMs - blockMs);
      return Math.max(0, nowMs - aheadMs - blockMs);
    },
  };
}
